//! The forms in which texts are compared: for sensitive words, and for searches.

mod folding;
mod mask;
mod normal;

pub use folding::fold;
pub use mask::MaskKind;
pub use normal::{Position, normalise, positions};

/// The ASCII form of a dash, or of a digit of another script, such as `٣`.
#[must_use]
pub fn ascii_figure(c: char) -> Option<char> {
    /// The zeros of scripts with their own digits, from Arabic to Myanmar, and what precedes `❶`, `➀` and `➊`.
    const ZEROS: [u32; 12] =
        [0x660, 0x6f0, 0x966, 0x9e6, 0xa66, 0xae6, 0xbe6, 0xe50, 0x1040, 0x2775, 0x277f, 0x2789];

    if matches!(c, '\u{2010}'..='\u{2015}' | '\u{2212}') {
        return Some('-');
    }
    ZEROS.iter().find_map(|zero| char::from_digit(u32::from(c).checked_sub(*zero)?, 10))
}
