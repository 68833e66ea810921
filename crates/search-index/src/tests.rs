use crate::{Builder, Document, Index, Query, Result, Scope, Span};
use hongyan_support::pace::Pace;
use proptest::{collection::vec, prelude::*};
use std::{fs, path::Path};

fn document(seq: u64, text: &str) -> Document {
    Document { seq, time: seq * 1_000, at: seq, keys: vec![u64::MAX - seq % 3], text: text.into() }
}

/// An index with a part for each `size` texts.
fn index(directory: &Path, texts: &[String], size: usize) -> Index {
    let index = Index::new(directory.into(), 0);
    for (after, texts) in (0..).step_by(size).zip(texts.chunks(size)) {
        let mut builder = Builder::default();
        (after + 1..).zip(texts).for_each(|(seq, text)| builder.add(&document(seq, text)));
        index.add(Span { after, upto: after + texts.len() as u64, last: None }, builder).unwrap();
    }
    index
}

/// Searches the documents from 5 on whose position is a multiple of 3.
fn query(word: &str) -> Query {
    Query {
        words: vec![word.into()],
        scopes: vec![Scope { key: u64::MAX, at: 5..=u64::MAX }],
        keys: Vec::new(),
    }
}

fn found(index: &Index, word: &str) -> Result<Vec<u64>> {
    let mut seqs = Vec::new();
    for part in index.parts() {
        for candidate in part.candidates(&query(word))? {
            assert_eq!(candidate.time, candidate.seq * 1_000);
            seqs.push(candidate.seq);
        }
    }
    Ok(seqs)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn one_or_two_characters_find_exactly_their_documents(
        texts in vec("[a-f 北京é😀]{0,9}", 1..1_500),
        words in vec("[a-g北京é😀]{1,2}", 20),
        size in 60..700_usize,
    ) {
        let directory = tempfile::tempdir().unwrap();
        let index = index(directory.path(), &texts, size);
        let check = |kept: &[u64]| {
            for word in &words {
                let matches = |seq: &u64| *seq >= 5 && seq.is_multiple_of(3) && texts[*seq as usize - 1].contains(word);
                assert_eq!(found(&index, word).unwrap(), kept.iter().copied().filter(matches).collect::<Vec<_>>());
            }
        };
        let mut kept: Vec<_> = (1..=texts.len() as u64).collect();
        check(&kept);
        index.merge(&index.parts()).unwrap();
        check(&kept);
        let removed = kept.extract_if(.., |seq| *seq % 2 == 1).collect();
        index.remove(&index.parts()[0], &removed);
        index.load();
        check(&kept);
    }
}

fn numbers() -> Vec<String> {
    (1..=2_000).map(|number| format!("message {number}")).collect()
}

#[test]
fn many_scopes_miss_no_document() {
    let directory = tempfile::tempdir().unwrap();
    let index = index(directory.path(), &numbers(), 1_000);
    let with_many = |word| {
        let mut query = query(word);
        query.scopes.extend((1_000..1_100).map(|key| Scope { key, at: 0..=u64::MAX }));
        let candidates = index.parts().into_iter().flat_map(|part| part.candidates(&query).unwrap());
        candidates.map(|candidate| candidate.seq).collect::<Vec<_>>()
    };
    assert_eq!(with_many("3"), found(&index, "3").unwrap());
    // The scopes are ignored for a rare word.
    assert_eq!(with_many("1234"), [1_234]);
}

#[test]
fn damage_to_a_file_in_use_is_an_error_or_changes_no_result() {
    let directory = tempfile::tempdir().unwrap();
    let index = index(directory.path(), &numbers(), 2_000);
    let part = &index.parts()[0];
    let path = part.path().unwrap();
    let whole = fs::read(path).unwrap();
    let expected = found(&index, "12").unwrap();
    assert!(part.verify(&Pace::default()).is_ok());
    for at in (0..whole.len()).step_by(211) {
        let mut flipped = whole.clone();
        flipped[at] ^= 1;
        for damaged in [flipped, whole[..at].to_vec(), [&whole[..at], &vec![0; whole.len() - at]].concat()] {
            fs::write(path, damaged).unwrap();
            assert!(part.verify(&Pace::default()).is_err(), "{at}");
            assert!(found(&index, "12").ok().is_none_or(|found| found == expected), "{at}");
        }
    }
}

#[test]
fn a_running_search_still_reads_a_part_that_was_replaced() {
    let directory = tempfile::tempdir().unwrap();
    let index = index(directory.path(), &numbers(), 1_000);
    let first = index.parts().remove(0);
    index.merge(&index.parts()).unwrap();
    let merged = index.parts().remove(0);
    index.remove(&merged, &(1..=2_000).collect());
    for part in [first, merged] {
        assert_eq!(part.candidates(&query("123")).unwrap()[0].seq, 123);
    }
}

#[test]
fn a_document_is_merged_only_a_few_times_and_the_parts_stay_few() {
    let directory = tempfile::tempdir().unwrap();
    let index = Index::new(directory.path().into(), 0);
    let mut merged_documents = 0;
    for after in (0..500).map(|part| part * 40) {
        let mut builder = Builder::default();
        (after + 1..=after + 40).for_each(|seq| builder.add(&document(seq, &format!("message {seq}"))));
        index.add(Span { after, upto: after + 40, last: None }, builder).unwrap();

        while let Some(run) = index.mergeable(0) {
            merged_documents += run[run.len() - 1].span().upto - run[0].span().after;
            index.merge(&run).unwrap();
        }
        assert!(index.parts().len() < 40);
    }
    assert!(merged_documents < 3 * 20_000, "{merged_documents}");
    assert_eq!(found(&index, "9999").unwrap().last(), Some(&19_998));
}
