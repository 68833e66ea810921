#![no_main]
libfuzzer_sys::fuzz_target!(|data: &[u8]| hongyan::edge::rong::fuzz(data));
