//! Compares the codec with opencore-amr, through SoX.

use super::*;
use crate::clip::Clip;
use hongyan_test_needs::needs;
use std::{
    f64::consts::TAU,
    io::Write as _,
    process::{Command, Stdio},
    thread,
};

const BITRATES: [u32; 8] = [4_750, 5_150, 5_900, 6_700, 7_400, 7_950, 10_200, 12_200];
const RAW: &str = "-t s16 -L -r 8000 -c 1 -";
/// 2 s of 700 Hz, from the encoder vo-amrwbenc.
const WIDE: &[u8] = include_bytes!("../../../../../tests/browser/fixtures/tone.awb");

/// 3 s of a vowel whose pitch and loudness change.
fn vowel() -> Vec<u8> {
    let sample = |index: u32| {
        let time = f64::from(index) / 8_000.0;
        let phase = TAU * (120.0 * time + 15.0 * time * time);
        let wave: f64 = (1..12).map(f64::from).map(|harmonic| (harmonic * phase).sin() / harmonic).sum();
        (wave * (5_000.0 + 3_000.0 * (TAU * 2.0 * time).sin())) as i16
    };
    (0..24_000).flat_map(|index| sample(index).to_le_bytes()).collect()
}

fn clip(file: &[u8]) -> Clip {
    Clip::parse(&file.to_vec().into()).unwrap()
}

fn encode(recording: &[u8], bitrate: u32) -> Vec<u8> {
    complete(Encode::new(recording.to_vec().into(), bitrate).unwrap()).unwrap()
}

#[test]
fn the_last_frame_of_a_recording_is_completed() {
    assert_eq!(encode(&[], 12_200), b"#!AMR\n");
    assert_eq!(clip(&encode(&[0; 320], 12_200)).frames(), 1);
    assert_eq!(clip(&encode(&[0; 322], 12_200)).frames(), 2);
}

#[test]
fn levels_follow_the_loudness() {
    let recording = [vec![0; 48_000], vowel()].concat();
    let levels = complete(Measure::new(clip(&encode(&recording, 12_200)))).unwrap();
    assert!(levels[..17].iter().all(|&level| level < 50), "{levels:?}");
    assert!(levels[18..].iter().all(|&level| (1_000..8_000).contains(&level)), "{levels:?}");
}

#[test]
fn the_waveform_of_a_long_clip_costs_no_more_than_that_of_36_seconds() {
    let [silence, sound] = [vec![0; 48_000], vowel()].map(|raw| encode(&raw, 12_200)[6..].to_vec());
    let job = Measure::new(clip(&[b"#!AMR\n".to_vec(), silence.repeat(200), sound.repeat(200)].concat()));
    assert_eq!(job.cost().work, 36 * 50);
    let levels = complete(job).unwrap();
    assert!(levels[..18].iter().all(|&level| level < 50), "{levels:?}");
    assert!(levels[18..].iter().all(|&level| (1_000..10_000).contains(&level)), "{levels:?}");
}

mod extended {
    use super::*;

    fn sox(arguments: &str, input: &[u8]) -> Vec<u8> {
        let mut command = Command::new("sox");
        command.args(["-D", "-V1"]).args(arguments.split(' '));
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut stdin = child.stdin.take().unwrap();
        let output = thread::scope(|scope| {
            scope.spawn(move || stdin.write_all(input).unwrap());
            child.wait_with_output().unwrap()
        });
        assert!(output.status.success(), "sox {arguments}");
        output.stdout
    }

    /// The ratio of a sound to its difference from another one, in dB.
    fn likeness(expected: &[u8], actual: &[u8]) -> f64 {
        assert_eq!(expected.len(), actual.len());
        let samples = |raw: &[u8]| -> Vec<f64> {
            raw.as_chunks().0.iter().map(|bytes| f64::from(i16::from_le_bytes(*bytes))).collect()
        };
        let (expected, actual) = (samples(expected), samples(actual));
        let signal: f64 = expected.iter().map(|sample| sample * sample).sum();
        let noise: f64 = expected.iter().zip(actual).map(|(one, other)| (one - other).powi(2)).sum();
        10.0 * (signal / noise).log10()
    }

    fn decode(file: &[u8]) -> Vec<u8> {
        complete(Decode::new(clip(file))).unwrap()
    }

    #[needs(sox)]
    #[test]
    fn narrowband_clips_are_decoded_as_by_sox() {
        for mode in 0..BITRATES.len() {
            let file = sox(&format!("{RAW} -t amr-nb -C {mode} -"), &vowel());
            let expected = sox(&format!("-t amr-nb - {RAW}"), &file);
            assert!(sox(&format!("-t wav - {RAW}"), &decode(&file)) == expected, "mode {mode}");
        }
    }

    #[needs(sox)]
    #[test]
    fn a_wideband_clip_is_decoded_as_by_sox() {
        let raw = "-t s16 -L -r 16000 -c 1 -";
        let expected = sox(&format!("-t amr-wb - {raw}"), WIDE);
        let likeness = likeness(&expected, &sox(&format!("-t wav - {raw}"), &decode(WIDE)));
        assert!(likeness > 70.0, "{likeness} dB");
    }

    #[needs(sox)]
    #[test]
    fn recordings_sound_like_those_that_sox_encodes() {
        let sound = |file: &[u8]| sox(&format!("-t amr-nb - {RAW}"), file);
        for (mode, bitrate) in BITRATES.into_iter().enumerate() {
            let expected = sound(&sox(&format!("{RAW} -t amr-nb -C {mode} -"), &vowel()));
            assert_eq!(expected.len(), vowel().len());
            assert!(sound(&encode(&vowel(), bitrate)) == expected, "{bitrate} bit/s");
        }
    }
}
