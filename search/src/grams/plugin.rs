//! Writes a gram file whenever tantivy writes or merges segments. The index is not sorted, so documents keep their order.

use super::file::{EXTENSION, GramFile, GramFileWriter};
use super::list::decode_gaps;
use crate::waiting::Queued;
use std::any::Any;
use tantivy::indexer::DocIdMapping;
use tantivy::plugin::{PluginMergeContext, PluginWriter, PluginWriterContext, SegmentPlugin};
use tantivy::schema::document::ErasedDocument;
use tantivy::schema::{Field as Column, Schema, Value};
use tantivy::{DocId, Segment};
use words::Grams;

/// Takes the grams of a document from this column, as [`super::encode_gaps`] writes them.
pub struct GramPlugin(pub Column);

impl SegmentPlugin for GramPlugin {
    fn extensions(&self) -> &[&str] {
        &[EXTENSION]
    }

    fn create_writer(&self, _: &PluginWriterContext) -> tantivy::Result<Box<dyn PluginWriter>> {
        Ok(Box::new(Inverter { column: self.0, documents: Vec::new(), bytes: 0 }))
    }

    fn merge(&self, context: PluginMergeContext) -> tantivy::Result<()> {
        let files = context.readers.iter().map(GramFile::open).collect::<tantivy::Result<Vec<_>>>()?;
        let (mut sources, mut max_doc) = (Vec::new(), 0);
        for (segment, file) in context.readers.iter().zip(&files) {
            let mut new_ids = vec![None; segment.max_doc() as usize];
            for document in segment.doc_ids_alive() {
                new_ids[document as usize] = Some(max_doc);
                max_doc += 1;
            }
            sources.push((file.lists().peekable(), new_ids));
        }
        let (mut merged, mut documents) = (GramFileWriter::create(context.target_segment, max_doc)?, Vec::new());
        while let Some(gram) = sources.iter_mut().filter_map(|(lists, _)| Some(lists.peek()?.0)).min() {
            documents.clear();
            for (lists, new_ids) in &mut sources {
                if let Some((_, list)) = lists.next_if(|(next, _)| *next == gram) {
                    list.for_each(|document| documents.extend(new_ids[document as usize]));
                }
            }
            merged.add(gram, &documents)?;
        }
        Ok(merged.finish()?)
    }
}

/// The grams of each document of a segment that is not written yet.
struct Inverter {
    column: Column,
    documents: Vec<Box<[u8]>>,
    bytes: usize,
}

impl Inverter {
    fn for_each_posting(&self, mut visit: impl FnMut(usize, DocId)) {
        for (document, grams) in (0..).zip(&self.documents) {
            decode_gaps(grams).for_each(|gram| visit(gram as usize, document));
        }
    }
}

impl PluginWriter for Inverter {
    fn add_document(&mut self, _: DocId, document: &dyn ErasedDocument, _: &Schema) -> tantivy::Result<()> {
        let document = document.as_any().downcast_ref::<Queued>().map(|queued| &queued.document);
        let grams = document.and_then(|document| document.get_first(self.column)?.as_bytes()).unwrap_or_default();
        self.bytes += size_of::<Box<[u8]>>() + grams.len();
        self.documents.push(grams.into());
        Ok(())
    }

    fn serialize(self: Box<Self>, segment: &Segment, _: Option<&DocIdMapping>) -> tantivy::Result<()> {
        // By gram: first the length of its list, then its start, and at last its end.
        let mut cursors = vec![0_u32; Grams::ANYTHING as usize + 1];
        self.for_each_posting(|gram, _| cursors[gram] += 1);
        let total = cursors.iter_mut().fold(0, |start, cursor| start + std::mem::replace(cursor, start));
        let mut postings = vec![0; total as usize];
        self.for_each_posting(|gram, document| {
            postings[cursors[gram] as usize] = document;
            cursors[gram] += 1;
        });
        let (mut file, mut start) = (GramFileWriter::create(segment, self.documents.len() as DocId)?, 0);
        for (gram, end) in (0..).zip(cursors) {
            file.add(gram, &postings[start..end as usize])?;
            start = end as usize;
        }
        Ok(file.finish()?)
    }

    /// Sorting takes four times as much, but only after tantivy has freed the postings of words.
    fn mem_usage(&self) -> usize {
        self.bytes
    }

    fn as_any(&self) -> &dyn Any {
        self
    }

    fn as_any_mut(&mut self) -> &mut dyn Any {
        self
    }
}
