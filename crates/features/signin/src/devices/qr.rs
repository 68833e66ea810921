//! Draws a QR code as the data of an SVG path.

use qrcode::{Color, EcLevel, QrCode};
use serde::Serialize;
use std::fmt::Write as _;

/// A QR code without its quiet zone.
#[derive(Debug, Serialize)]
pub(crate) struct Qr {
    /// Modules per side.
    size: usize,
    /// A rectangle for each run of dark modules in a row. A module is one unit wide.
    path: String,
}

impl Qr {
    /// `None` if the text does not fit. 2,331 bytes always do.
    pub fn new(text: &str) -> Option<Self> {
        let code = QrCode::with_error_correction_level(text, EcLevel::M).ok()?;
        let size = code.width();
        Some(Self { size, path: path(&code.into_colors(), size) })
    }
}

fn path(modules: &[Color], size: usize) -> String {
    let mut path = String::new();
    for (y, row) in modules.chunks(size).enumerate() {
        let mut x = 0;
        for run in row.chunk_by(|a, b| a == b) {
            let width = run.len();
            if run[0] == Color::Dark {
                // Writing to a string cannot fail.
                let _ = write!(path, "M{x} {y}h{width}v1h-{width}z");
            }
            x += width;
        }
    }
    path
}

#[cfg(test)]
mod tests {
    use super::*;
    use Color::{Dark, Light};

    #[test]
    fn dark_neighbours_in_a_row_are_one_rectangle() {
        assert_eq!(path(&[Dark, Dark, Light, Dark], 2), "M0 0h2v1h-2zM1 1h1v1h-1z");
    }
}
