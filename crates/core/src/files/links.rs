//! Finds the uploaded files in the content of a message.

use super::Id;
use crate::{
    interactive::{card, is_text},
    model::json,
};

/// Hexadecimal digits in the id of a file.
const ID_DIGITS: usize = 32;

/// The fields of a standard class that contain the link to a file.
///
/// The quote of a reply is missing on purpose: it must not keep the file of a recalled original.
#[must_use]
pub fn link_members(class: &str) -> &'static [&'static str] {
    match class {
        "RC:ImgMsg" => &["imageUri"],
        "RC:ImgTextMsg" => &["imageUri", "url"],
        "RC:FileMsg" => &["fileUrl"],
        "RC:SightMsg" => &["sightUrl"],
        "RC:GIFMsg" | "RC:HQVCMsg" | "RC:CombineMsg" | "RC:CombineV2Msg" => &["remoteUrl"],
        _ => &[],
    }
}

/// Whether messages of this class can have files, apart from the picture of a card.
#[must_use]
pub fn has_links(class: &str) -> bool {
    !link_members(class).is_empty()
}

/// The links in a content of this class.
#[must_use]
pub fn links_in(class: &str, content: &str) -> Vec<String> {
    if is_text(class) {
        return card::picture_in(content).into_iter().collect();
    }
    if !has_links(class) {
        return Vec::new();
    }

    let content = json::parse_content(content);
    link_members(class).iter().filter_map(|field| content[field].as_str()).map(str::to_owned).collect()
}

/// The files in a content of this class. They may not exist, or belong to somebody else than the sender.
#[must_use]
pub fn linked(class: &str, content: &str) -> Vec<Id> {
    let mut files: Vec<_> = links_in(class, content).iter().filter_map(|link| named_by(link)).collect();
    files.dedup();
    files
}

/// The file that a link names: the last id in its path.
///
/// Browsers and proxies accept many spellings of a link, so the host and the rest of the path do not count.
#[must_use]
pub fn named_by(link: &str) -> Option<Id> {
    // Browsers ignore these characters anywhere in a link.
    let path = link.split(['?', '#']).next()?.replace(['\t', '\n', '\r'], "");
    let mut numbers = path.rsplit(|c| !matches!(c, '0'..='9' | 'a'..='f'));
    let id = numbers.find(|number| number.len() == ID_DIGITS)?;
    Id::from_str_radix(id, 16).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const ID: &str = "0123456789abcdef0123456789abcdef";
    const OTHER: &str = "ffffffffffffffffffffffffffffffff";
    const FILE: Id = 0x0123_4567_89ab_cdef_0123_4567_89ab_cdef;

    #[test]
    fn all_spellings_of_a_link_name_the_same_file() {
        for link in [
            format!("https://im.example.com/v1/files/{ID}"),
            format!("/v1/files/{ID}?name=/v1/files/{OTHER}"),
            format!(" HTTP://{OTHER}.example:81/chat/v1/./files\\{ID}#{OTHER} "),
            format!("/v1/files/{OTHER}/../{ID}"),
            format!("/v1/files/{}\n{}", &ID[..9], &ID[9..]),
            format!("https://cdn.example/{ID}/photo.jpg"),
        ] {
            assert_eq!(named_by(&link), Some(FILE), "{link}");
        }
        assert_eq!(named_by(&format!("/v1/files/{}", &ID[1..])), None);
    }

    #[test]
    fn only_the_fields_of_the_class_count() {
        let content = json!({ "imageUri": ID, "fileUrl": OTHER, "referMsg": { "imageUri": OTHER } });
        assert_eq!(linked("RC:ImgMsg", &content.to_string()), [FILE]);
        assert_eq!(linked("RC:ReferenceMsg", &content.to_string()), [0; 0]);
        for malformed in ["[1]", "text", r#"{"imageUri":7}"#] {
            assert_eq!(linked("RC:ImgMsg", malformed), [0; 0]);
        }
    }
}
