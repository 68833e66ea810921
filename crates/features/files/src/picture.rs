//! Makes the thumbnail of a picture that a back end sends. Clients make their own.

use super::{FileId, Files, MIB, Result, routes::collect, shares::Payer, source};
use hongyan_interfaces::files::Picture;
use image::{
    DynamicImage, ImageDecoder as _, ImageFormat, ImageReader, ImageResult, Limits, Rgb, RgbImage,
    codecs::jpeg::JpegEncoder,
};
use std::{io::Cursor, sync::Arc};

/// A larger file gets no thumbnail, because it has to be in memory.
const MAX_FILE_BYTES: u64 = 32 * MIB;
/// Nor does a picture whose pixels have more bytes. That is 50 megapixels without transparency.
const MAX_PIXEL_BYTES: u64 = 144 * MIB;
/// Longest side of a thumbnail, in pixels.
const SIDE: u32 = 320;
/// The thumbnail of a picture that is taller than this many times its width shows only the top.
const MAX_TALLNESS: u32 = 4;
/// A thumbnail has the first of these JPEG qualities with which it stays within [`WANTED_BYTES`], or the last.
const QUALITIES: [u8; 3] = [80, 60, 30];
const WANTED_BYTES: usize = 8 << 10;

impl Files {
    /// `None` if the file is no JPEG, PNG, WebP or GIF, is damaged, or is too large.
    pub(super) async fn picture(self: &Arc<Self>, id: FileId) -> Result<Option<Picture>> {
        let stored = self.live(id).await?;
        let format = match stored.media_type.as_str() {
            _ if stored.size > MAX_FILE_BYTES => return Ok(None),
            "image/jpeg" => ImageFormat::Jpeg,
            "image/png" | "image/apng" => ImageFormat::Png,
            "image/webp" => ImageFormat::WebP,
            "image/gif" => ImageFormat::Gif,
            _ => return Ok(None),
        };

        let share = self.shares.thumbnails.acquire(()).await;
        let mut body = self.bytes(id, &stored, 0..stored.size, Payer::user(&stored.owner)).await?;
        let bytes = collect(&mut body, MAX_FILE_BYTES as usize).await?;
        source::blocking(move || {
            // The work goes on if the caller disconnects, so it keeps the share.
            let _share = share;
            Ok(read(&bytes, format).ok())
        })
        .await
    }
}

fn read(bytes: &[u8], format: ImageFormat) -> ImageResult<Picture> {
    let mut limits = Limits::default();
    limits.max_alloc = Some(MAX_PIXEL_BYTES);
    let mut reader = ImageReader::with_format(Cursor::new(bytes), format);
    reader.limits(limits.clone());

    let mut decoder = reader.into_decoder()?;
    // A GIF is not decoded here, but every chat would do so.
    limits.reserve(decoder.total_bytes())?;
    if format == ImageFormat::Gif {
        let (width, height) = decoder.dimensions();
        return Ok(Picture::Gif { width, height });
    }

    let orientation = decoder.orientation()?;
    let whole = DynamicImage::from_decoder(decoder)?;

    // Turning and cutting make copies, so they come after a first reduction.
    let mut small = within(whole, MAX_TALLNESS * SIDE);
    small.apply_orientation(orientation);
    let top = small.crop_imm(0, 0, small.width(), small.height().min(MAX_TALLNESS * small.width()));
    Ok(Picture::Still { thumbnail: jpeg(&on_white(&within(top, SIDE)))? })
}

/// Scales a picture down until no side is longer than `side`.
fn within(picture: DynamicImage, side: u32) -> DynamicImage {
    if picture.width().max(picture.height()) > side { picture.thumbnail(side, side) } else { picture }
}

/// JPEG has no transparency.
fn on_white(picture: &DynamicImage) -> RgbImage {
    let pixels = picture.to_rgba8();
    RgbImage::from_fn(pixels.width(), pixels.height(), |x, y| {
        let [red, green, blue, alpha] = pixels.get_pixel(x, y).0.map(u16::from);
        Rgb([red, green, blue].map(|colour| (255 - (255 - colour) * alpha / 255) as u8))
    })
}

fn jpeg(picture: &RgbImage) -> ImageResult<Vec<u8>> {
    let mut bytes = Vec::new();
    for quality in QUALITIES {
        bytes.clear();
        JpegEncoder::new_with_quality(&mut bytes, quality).encode_image(picture)?;
        if bytes.len() <= WANTED_BYTES {
            break;
        }
    }
    Ok(bytes)
}
