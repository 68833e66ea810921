//! Tells phone numbers from the other numbers in a folded text.
//!
//! Dates, times, IBANs and the like are blanked first. A *candidate* is a sequence of the remaining groups of
//! digits. Its [`Shape`] says how much it looks like a phone number. A *cue* is a word shortly before it, such
//! as `call` or `order`, and decides the doubtful shapes.

use super::{
    compiled,
    digits::{Gap, Group, groups},
    folded::blank,
    overlaps,
};
use regex::Regex;
use std::{
    ops::{Range, RangeInclusive},
    sync::LazyLock,
};

/// From a local number to an international one with `00`.
const DIGITS: RangeInclusive<usize> = 7..=16;
/// A cue is within this many bytes before its number.
const CUE_BYTES: usize = 32;
/// Hebrew, Arabic and the scripts between them.
const RIGHT_TO_LEFT: RangeInclusive<char> = '\u{590}'..='\u{8ff}';

static OTHER_NUMBER: LazyLock<Regex> = LazyLock::new(|| {
    let day = "(?:0?[1-9]|[12][0-9]|3[01])";
    let year = "(?:19|20)[0-9]{2}";
    let time = "[012]?[0-9][.:][0-5][0-9]";
    let forms = [
        format!(r"{year}[./-]{day}[./-]{day}"),
        format!(r"{day}\.{day}\.(?:{year}|[0-9]{{2}})|{day}/{day}/(?:{year}|[0-9]{{2}})|{day}-{day}-{year}"),
        format!(r"{time} ?- ?{time}|[0-9]{{1,2}}(?::[0-5][0-9]){{1,2}}"),
        format!(r"{day}\.{day}|{day}/{year}|{year} ?[/-] ?{year}"),
        // The timestamps in names of files.
        format!("{year}[01][0-9][0-3][0-9] ?[0-9]{{6}}"),
        // IBANs, cards and UUIDs.
        "[a-z]{2}[0-9]{2}(?: ?[a-z0-9]{4}){3,7}(?: ?[0-9]{1,3})?".into(),
        "[1-9][0-9]{3}(?: [0-9]{4}){3,6}".into(),
        "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}".into(),
        // IP addresses, versions and decimal fractions, such as coordinates.
        r"[1-9][0-9]{0,2}(?:\.[0-9]{1,3}){3}".into(),
        r"[1-9][0-9]{0,2}\.[0-9]\.[0-9]+\.[0-9]+".into(),
        "(?:0|[1-9][0-9]{0,2})[.,][0-9]{5,}".into(),
    ];
    compiled(&format!(r"(?-u:\b)(?:{})(?-u:\b)", forms.join("|")))
});

static PHONE_CUE: LazyLock<Regex> = LazyLock::new(|| {
    compiled(
        r"(?-u:\b)(?:call|ring|dial|text|sms|tel|cell|fax|ruf|anrufen|vx|wx|wa\.me|signal|(?:my|meine) num[bm]er|(?:phone|tele[fp]|mobil|handy|whatsapp|wechat|festnetz|rufn|landline)[a-z]*)(?-u:\b)|电话|電話|手机|手機|座机|微信|联系|聯絡|致电|拨打",
    )
});

static OTHER_CUE: LazyLock<Regex> = LazyLock::new(|| {
    compiled(
        r"(?-u:\b)(?:order|invoice|tracking|booking|ref|reference|serial|account|ticket|id|code|isbn|ean|sku|zip|plz|blz|version|(?:bestell|rechnung|auftrag|konto|artikel)[a-z]*|[a-z]+(?:nummer|nr|code|stand))(?-u:\b)|订单|訂單|单号|编号|編號|学号|工号|卡号|账号|流水|发票|代码|验证码|会议|(?:图片|视频|截图|录音) ",
    )
});

/// What follows an amount.
static UNIT: LazyLock<Regex> =
    LazyLock::new(|| compiled(r"^ ?(?:[€$£%元块万亿円]|(?:eur|euro|usd|chf|rmb|dollars|km|kwh|kg)(?-u:\b))"));

#[derive(Clone, Copy, PartialEq, Eq)]
enum Shape {
    /// Hardly any other number looks like this: `+49 30 23125456`, `13800138000`.
    Distinct,
    /// A phone number, unless something says otherwise: `030 23125456`.
    Likely,
    /// A phone number only after a cue: `23125456`.
    Possible,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Cue {
    Phone,
    Other,
    None,
}

/// In which order the groups of a number are read.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Order {
    Typed,
    /// Next to right-to-left letters, `3920012 0171` is drawn as `0171 3920012`.
    Reversed,
}

/// The phone numbers, in their order. Within `links`, a number needs a cue.
pub(super) fn phones(folded: &str, links: &[Range<usize>]) -> Vec<Range<usize>> {
    // Names of files have underscores for spaces.
    let folded = &folded.replace('_', " ");
    let others = OTHER_NUMBER.find_iter(folded).map(|other| other.range());
    let text = blank(folded, others.filter(|other| !continues(folded, other)));
    let groups = groups(&text);
    let has_right_to_left = text.contains(|c| RIGHT_TO_LEFT.contains(&c));

    let mut phones = Vec::new();
    let mut rest = &groups[..];
    while !rest.is_empty() {
        let phone = longest_phone(&text, rest, has_right_to_left, links);
        rest = &rest[phone.as_ref().map_or(1, |phone| phone.groups.len())..];
        phones.extend(phone.map(|phone| phone.range()));
    }
    phones
}

/// Whether what looks like a date is only a part of a number with the same separators: `01.99.00.12.34`.
fn continues(text: &str, range: &Range<usize>) -> bool {
    let is_digit = |c: char| c.is_ascii_digit();
    ['.', '-', '/'].into_iter().filter(|mark| text[range.clone()].contains(*mark)).any(|mark| {
        text[..range.start].strip_suffix(mark).is_some_and(|before| before.ends_with(is_digit))
            || text[range.end..].strip_prefix(mark).is_some_and(|after| after.starts_with(is_digit))
    })
}

/// The longest phone number that begins with the first of these groups.
fn longest_phone<'a>(
    text: &'a str,
    groups: &'a [Group],
    has_right_to_left: bool,
    links: &[Range<usize>],
) -> Option<Candidate<'a>> {
    let (mut digits, mut reversed) = (String::new(), String::new());
    let mut longest = None;
    for (index, group) in groups.iter().enumerate() {
        digits.push_str(&group.digits);
        if (index > 0 && group.gap == Gap::Break) || digits.len() > *DIGITS.end() {
            break;
        }
        if has_right_to_left {
            reversed.insert_str(0, &group.digits);
        }
        if DIGITS.contains(&digits.len()) {
            let is_continued = groups.get(index + 1).is_some_and(|next| next.gap == Gap::Usual);
            let candidate = Candidate { text, groups: &groups[..=index], is_continued };
            if candidate.is_phone(&digits, Order::Typed, links)
                || (has_right_to_left && candidate.is_phone(&reversed, Order::Reversed, links))
            {
                longest = Some(candidate);
            }
        }
    }
    longest
}

struct Candidate<'a> {
    text: &'a str,
    /// Not empty.
    groups: &'a [Group],
    /// Whether the next group can belong to the same number.
    is_continued: bool,
}

impl Candidate<'_> {
    fn before(&self) -> &str {
        &self.text[..self.groups[0].range.start]
    }

    fn after(&self) -> &str {
        &self.text[self.groups[self.groups.len() - 1].range.end..]
    }

    /// Where it is, with its plus sign and the bracket before its first group.
    fn range(&self) -> Range<usize> {
        let end = self.text.len() - self.after().len();
        let mut before = self.before();
        before = before.strip_suffix('+').unwrap_or(before);
        if self.text[before.len()..end].trim_start_matches(|c| !"()[]".contains(c)).starts_with([')', ']']) {
            before = before.strip_suffix(['(', '[']).unwrap_or(before);
        }
        before.len()..end
    }

    fn is_phone(&self, digits: &str, order: Order, links: &[Range<usize>]) -> bool {
        let Some(shape) = self.shape(digits, order) else { return false };
        let is_amount = self.before().ends_with(['$', '€', '£', '¥']) || UNIT.is_match(self.after());
        if is_amount {
            return false;
        }
        if overlaps(links, &self.range()) {
            return self.cue() == Cue::Phone;
        }

        let is_hex = |c: char| c.is_ascii_hexdigit();
        match shape {
            Shape::Distinct => !(self.before().ends_with(is_hex) && self.after().starts_with(is_hex)),
            Shape::Likely | Shape::Possible => match self.cue() {
                Cue::Phone => true,
                Cue::Other => false,
                Cue::None => shape == Shape::Likely && !self.is_continued && !self.is_within_code(),
            },
        }
    }

    /// `None` if it is no phone number after any cue.
    fn shape(&self, digits: &str, order: Order) -> Option<Shape> {
        let has_plus = match order {
            Order::Typed => {
                self.before().strip_suffix('+').is_some_and(|rest| !rest.ends_with(char::is_numeric))
            }
            Order::Reversed => self.after().starts_with('+'),
        };
        let is_distinct = (has_plus && digits.len() >= 10) || is_mobile(digits);
        let is_first = self.groups[0].gap != Gap::Usual;
        if !is_distinct && !is_first && self.groups.len() > 4 {
            return None;
        }

        let mut sizes: Vec<_> = self.groups.iter().map(|group| group.digits.len()).collect();
        if order == Order::Reversed {
            sizes.reverse();
        }
        if self.groups[1..].iter().any(|group| group.gap == Gap::Unusual) {
            let is_list = sizes.iter().any(|size| *size < 3) || sizes[1..].iter().all(|size| *size == 3);
            return (is_distinct && !is_list).then_some(Shape::Distinct);
        }
        if is_distinct || (is_american(digits) && matches!(sizes[..], [3, 3, 4] | [1, 3, 3, 4])) {
            return Some(Shape::Distinct);
        }
        if !is_first {
            return None;
        }

        let is_spelled = sizes.iter().filter(|size| **size == 1).count() >= 3;
        // People count, laugh with 2333333333, and cheer with 6666666666.
        let is_repeated = digits.as_bytes()[1..].array_windows().all(|[one, next]| one == next);
        let is_play = is_repeated || (is_spelled && "012345678910".contains(digits));
        // An area code is the first group, or ends with a mark, as in `0 30 / 23 12 55 01`.
        let has_area_code = sizes[0] >= 3 || self.text[self.range()].matches(['/', ')']).count() == 1;
        // French numbers are in pairs.
        let is_grouped = has_area_code || sizes.len() <= 3 || sizes == [2; 5] || sizes.len() == digits.len();
        let is_likely = match digits.as_bytes() {
            [b'0', b'0', b'1'..=b'9', ..] => digits.len() >= 12,
            [b'0', b'1'..=b'9', ..] => (9..=13).contains(&digits.len()) && is_grouped,
            [b'4' | b'8', b'0', b'0', ..] => digits.len() == 10 && sizes.len() > 1,
            _ => is_american(digits) && (is_spelled || sizes == [10]),
        };
        Some(if is_likely && !is_play { Shape::Likely } else { Shape::Possible })
    }

    /// The last cue before it. Another number between them takes the cue for itself.
    fn cue(&self) -> Cue {
        let before = self.before();
        let near = &before[before.ceil_char_boundary(before.len().saturating_sub(CUE_BYTES))..];
        let near = near.rsplit(|c: char| c.is_ascii_digit()).next().unwrap_or(near);

        let end_of_last = |cues: &Regex| cues.find_iter(near).last().map(|cue| cue.end());
        match (end_of_last(&PHONE_CUE), end_of_last(&OTHER_CUE)) {
            (None, None) => Cue::None,
            (phone, other) if phone >= other => Cue::Phone,
            _ => Cue::Other,
        }
    }

    /// Whether letters or a number sign are attached to it, as in `INV-0123456789`.
    fn is_within_code(&self) -> bool {
        let before = self.before();
        let is_letter = |c: char| c.is_ascii_alphabetic();
        before.ends_with('#')
            || before.strip_suffix('-').unwrap_or(before).ends_with(is_letter)
            || self.after().starts_with(is_letter)
    }
}

/// Whether it is a mobile number of China, Germany or the United Kingdom.
fn is_mobile(digits: &str) -> bool {
    match digits.as_bytes() {
        [b'1', b'3'..=b'9', ..] | [b'0', b'7', ..] => digits.len() == 11,
        [b'8', b'6', b'1', b'3'..=b'9', ..] => digits.len() == 13,
        [b'0', b'1', b'5'..=b'7', ..] => matches!(digits.len(), 11 | 12),
        _ => false,
    }
}

/// Whether it fits the North American Numbering Plan.
fn is_american(digits: &str) -> bool {
    let national = digits.strip_prefix('1').unwrap_or(digits);
    national.len() == 10 && matches!(national.as_bytes(), [b'2'..=b'9', _, _, b'2'..=b'9', ..])
}
