//! Encodes a recording as narrowband AMR.

use super::{Cost, Job, STEP};
use crate::{
    clip::{self, FRAMES_PER_MINUTE},
    failure::Failure,
};
use bytes::Bytes;
use codec_core::{
    AudioCodec as _, CodecConfig,
    codecs::amr::{AmrCodec, AmrMode, AmrVariant},
};
use std::mem;

const VARIANT: AmrVariant = AmrVariant::NarrowBand;
const FRAME_SAMPLES: usize = VARIANT.frame_samples();
const FRAME_BYTES: usize = 2 * FRAME_SAMPLES;
/// The [work](Cost::work) of a frame.
const WEIGHT: usize = 10;

/// Ten times what the chat page records.
pub const MAX_RECORDING_MINUTES: usize = 10;
pub const MAX_RECORDING_BYTES: usize = MAX_RECORDING_MINUTES * FRAMES_PER_MINUTE * FRAME_BYTES;

/// Makes an AMR file. Silence completes its last frame.
pub struct Encode {
    rest: Bytes,
    mode: AmrMode,
    codec: Option<AmrCodec>,
    file: Vec<u8>,
}

impl Encode {
    /// `recording` has 8,000 little-endian samples of 16 bits per second. `bitrate` is in bit/s.
    pub fn new(recording: Bytes, bitrate: u32) -> Result<Self, Failure> {
        let mode = AmrMode::all(VARIANT).into_iter().find(|mode| mode.bitrate() == bitrate);
        let mode = mode.ok_or(Failure::Bitrate)?;
        if !recording.len().is_multiple_of(2) {
            return Err(Failure::OddLength);
        }
        Ok(Self { rest: recording, mode, codec: None, file: VARIANT.storage_magic().to_vec() })
    }
}

impl Job for Encode {
    type Output = Vec<u8>;

    fn cost(&self) -> Cost {
        let frames = self.rest.len().div_ceil(FRAME_BYTES);
        let output_bytes = frames * (1 + self.mode.octet_aligned_bytes());
        Cost { bytes: self.rest.len() + output_bytes, work: frames * WEIGHT }
    }

    fn step(&mut self) -> Result<Option<Vec<u8>>, Failure> {
        let mode = self.mode.index();
        let codec = match &mut self.codec {
            Some(codec) => codec,
            None => self.codec.insert(AmrCodec::new(&CodecConfig::amr_nb().with_amr_mode_set(&[mode]))?),
        };
        let part = self.rest.split_to(self.rest.len().min(STEP * FRAME_BYTES));
        for frame in part.chunks(FRAME_BYTES) {
            let mut samples = [0; FRAME_SAMPLES];
            for (sample, bytes) in samples.iter_mut().zip(frame.as_chunks().0) {
                *sample = i16::from_le_bytes(*bytes);
            }
            self.file.push(clip::header(mode));
            self.file.extend(codec.encode(&samples)?);
        }
        Ok(self.rest.is_empty().then(|| mem::take(&mut self.file)))
    }
}
