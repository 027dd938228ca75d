//! Cuts the texts of documents into terms, and writes the files whenever tantivy writes or merges segments.

use super::inverter::Inverter;
use super::merge::merge;
use super::output::Output;
use super::{LISTS, Section, TERMS};
use crate::waiting::Queued;
use model::AccountId;
use std::any::Any;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use tantivy::indexer::DocIdMapping;
use tantivy::plugin::{PluginMergeContext, PluginWriter, PluginWriterContext, SegmentPlugin};
use tantivy::schema::Schema;
use tantivy::schema::document::ErasedDocument;
use tantivy::{DocId, Segment};
use words::{Field, Lexer, Scope, Texts, for_each_token};

/// Indexes [`Queued::texts`].
pub struct PostingsPlugin;

impl SegmentPlugin for PostingsPlugin {
    fn extensions(&self) -> &[&str] {
        &[LISTS, TERMS]
    }

    fn create_writer(&self, _: &PluginWriterContext) -> tantivy::Result<Box<dyn PluginWriter>> {
        Ok(Box::new(Sections::default()))
    }

    fn merge(&self, context: PluginMergeContext) -> tantivy::Result<()> {
        merge(context.readers, context.target_segment)
    }
}

/// Those of a segment that is not written yet.
#[derive(Default)]
struct Sections {
    inverters: BTreeMap<Section, Inverter>,
    memory_bytes: usize,
}

impl Sections {
    fn add_texts(&mut self, document: DocId, account: AccountId, texts: &Texts) {
        for field in Field::ALL.into_iter().filter(|field| !texts.of(*field).is_empty()) {
            self.add(Section::words(account, field), document, |inverter| {
                let (mut lexer, mut word) = (Lexer::new(texts.of(field)), String::new());
                // A panic would end tantivy's thread, and again each time this text is retried (I16).
                while let Ok(Some(_)) = catch_unwind(AssertUnwindSafe(|| lexer.next(&mut word))) {
                    inverter.push(word.as_bytes());
                }
            });
        }
        for scope in Scope::ALL.into_iter().filter(|scope| !texts.strings.of(*scope).is_empty()) {
            self.add(Section::strings(account, scope), document, |inverter| {
                for_each_token(texts.strings.of(scope), |token| inverter.push(token));
            });
        }
        if texts.is_unknown {
            self.add(Section::unknown(account), document, |inverter| inverter.push(Section::UNKNOWN_TERM));
        }
    }

    fn add(&mut self, section: Section, document: DocId, push_terms: impl FnOnce(&mut Inverter)) {
        self.memory_bytes -= self.inverters.get(&section).map_or(0, Inverter::memory_bytes);
        let inverter = self.inverters.entry(section).or_default();
        inverter.begin(document);
        push_terms(inverter);
        self.memory_bytes += inverter.memory_bytes();
    }
}

impl PluginWriter for Sections {
    fn add_document(&mut self, id: DocId, document: &dyn ErasedDocument, _: &Schema) -> tantivy::Result<()> {
        if let Some((account, texts)) = document.as_any().downcast_ref().and_then(Queued::texts) {
            self.add_texts(id, *account, texts);
        }
        Ok(())
    }

    fn serialize(self: Box<Self>, segment: &Segment, _: Option<&DocIdMapping>) -> tantivy::Result<()> {
        let mut output = Output::create(segment)?;
        for (section, inverter) in self.inverters {
            inverter.write(section, &mut output)?;
        }
        Ok(output.finish()?)
    }

    fn mem_usage(&self) -> usize {
        self.memory_bytes
    }

    fn as_any(&self) -> &dyn Any {
        self
    }

    fn as_any_mut(&mut self) -> &mut dyn Any {
        self
    }
}
