//! The forms in which texts are compared: for sensitive words, and for searches.

mod folding;
mod mask;
mod normal;

pub use folding::fold;
pub use mask::MaskKind;
pub use normal::{Position, normalise, positions};
