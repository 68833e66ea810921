//! The list of the documents that have a term. It is stored as LEB128 differences, or as a bitmap if that is not longer.

/// The number of a document in its part.
pub(crate) type DocumentId = u32;

/// A set of the documents of a part.
pub(crate) struct Bitmap(Vec<u8>);

fn bitmap_len(documents: u32) -> usize {
    documents.div_ceil(8) as usize
}

/// Appends ascending ids, in a part with this number of documents.
pub(crate) fn encode(ids: &[DocumentId], documents: u32, out: &mut Vec<u8>) {
    let start = out.len();
    if ids.len() < bitmap_len(documents) {
        let mut previous = 0;
        for id in ids {
            let mut difference = id - std::mem::replace(&mut previous, *id);
            while difference >= 0x80 {
                out.push(difference as u8 | 0x80);
                difference >>= 7;
            }
            out.push(difference as u8);
        }
        if out.len() - start < bitmap_len(documents) {
            return;
        }
        out.truncate(start);
    }
    let mut bitmap = Bitmap::empty(documents);
    ids.iter().for_each(|id| bitmap.insert(*id));
    out.extend(bitmap.0);
}

/// Passes the ids of an encoded list to `each`, in ascending order.
pub(crate) fn decode(list: &[u8], documents: u32, mut each: impl FnMut(DocumentId)) {
    if list.len() == bitmap_len(documents) {
        return each_bit(list, each);
    }
    let mut id = 0_u32;
    let mut shift = 0;
    for byte in list {
        id = id.wrapping_add(u32::from(byte & 0x7f).wrapping_shl(shift));
        shift += 7;
        if byte & 0x80 == 0 {
            each(id);
            shift = 0;
        }
    }
}

fn each_bit(bitmap: &[u8], mut each: impl FnMut(DocumentId)) {
    let (words, rest) = bitmap.as_chunks::<8>();
    let mut last = [0; 8];
    last[..rest.len()].copy_from_slice(rest);
    for (number, word) in words.iter().chain([&last]).enumerate() {
        let mut bits = u64::from_le_bytes(*word);
        while bits != 0 {
            each(number as u32 * u64::BITS + bits.trailing_zeros());
            bits &= bits - 1;
        }
    }
}

impl Bitmap {
    pub fn empty(documents: u32) -> Self {
        Self(vec![0; bitmap_len(documents)])
    }

    fn insert(&mut self, id: DocumentId) {
        if let Some(byte) = self.0.get_mut(id as usize / 8) {
            *byte |= 1 << (id % 8);
        }
    }

    /// Adds the documents of an encoded list.
    pub fn add(&mut self, list: &[u8], documents: u32) {
        if list.len() == self.0.len() {
            self.0.iter_mut().zip(list).for_each(|(byte, other)| *byte |= other);
        } else {
            decode(list, documents, |id| self.insert(id));
        }
    }

    pub fn intersect(&mut self, other: &Self) {
        self.0.iter_mut().zip(&other.0).for_each(|(byte, other)| *byte &= other);
    }

    pub fn contains(&self, id: DocumentId) -> bool {
        self.0.get(id as usize / 8).is_some_and(|byte| byte >> (id % 8) & 1 == 1)
    }

    pub fn ids(&self) -> Vec<DocumentId> {
        let mut ids = Vec::new();
        each_bit(&self.0, |id| ids.push(id));
        ids
    }
}
