//! The extensions of files, which look like the ends of domains.

/// Only a few are also top-level domains, such as `zip` and `cc`.
const KNOWN: &str = "pdf doc docx xls xlsx ppt pptx odt ods odp pages numbers key wps rtf txt md csv epub vcf ics eml \
                     jpg jpeg png gif webp avif heic bmp tif tiff svg psd ico \
                     mp3 m4a aac amr wav ogg opus flac mp4 mov webm mkv avi \
                     zip rar 7z gz tar apk exe dmg log \
                     html css js jsx ts tsx vue json xml yml yaml toml sql sh py ipynb java php rs go cs c cc cpp h";

/// Splits a name before the dot of its extension, if that is a known one.
pub(super) fn split(name: &str) -> Option<(&str, &str)> {
    let (stem, end) = name.rsplit_once('.')?;
    KNOWN.split(' ').any(|known| known.eq_ignore_ascii_case(end)).then(|| name.split_at(stem.len()))
}
