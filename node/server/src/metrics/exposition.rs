//! Prometheus' text exposition format, version 0.0.4: families of samples with their help and type.

use std::fmt::{Display, Write};
use storage::{BUCKETS, HistogramView};

/// The text so far.
#[derive(Debug, Default)]
pub struct Exposition {
    text: String,
}

/// Writes the samples of one family.
pub struct Samples<'a> {
    text: &'a mut String,
    name: &'a str,
}

impl Exposition {
    /// The whole text.
    pub fn finish(self) -> String {
        self.text
    }

    /// A counter without labels.
    pub fn counter(&mut self, name: &str, help: &str, value: impl Display) {
        self.counters(name, help).sample(&[], value);
    }

    /// A gauge without labels.
    pub fn gauge(&mut self, name: &str, help: &str, value: impl Display) {
        self.gauges(name, help).sample(&[], value);
    }

    /// A family of counters. `help` has one line.
    pub fn counters<'a>(&'a mut self, name: &'a str, help: &str) -> Samples<'a> {
        self.family(name, "counter", help)
    }

    /// A family of gauges. `help` has one line.
    pub fn gauges<'a>(&'a mut self, name: &'a str, help: &str) -> Samples<'a> {
        self.family(name, "gauge", help)
    }

    /// A histogram in seconds.
    pub fn histogram(&mut self, name: &str, help: &str, view: &HistogramView) {
        let text = self.family(name, "histogram", help).text;
        let mut sum = 0;
        // Writing to a string does not fail, here and below.
        for (bound, count) in BUCKETS.iter().zip(view.counts) {
            sum += count;
            let _ = writeln!(text, "{name}_bucket{{le=\"{}\"}} {sum}", bound.as_secs_f64());
        }
        let (count, seconds) = (view.count(), view.sum.as_secs_f64());
        let _ = writeln!(text, "{name}_bucket{{le=\"+Inf\"}} {count}\n{name}_sum {seconds}\n{name}_count {count}");
    }

    fn family<'a>(&'a mut self, name: &'a str, kind: &str, help: &str) -> Samples<'a> {
        let _ = writeln!(self.text, "# HELP {name} {help}\n# TYPE {name} {kind}");
        Samples { text: &mut self.text, name }
    }
}

impl Samples<'_> {
    /// One value; each set of labels once.
    pub fn sample(&mut self, labels: &[(&str, &str)], value: impl Display) {
        self.text.push_str(self.name);
        for (place, (label, of)) in labels.iter().enumerate() {
            let _ = write!(self.text, "{}{label}=\"{}\"", if place == 0 { '{' } else { ',' }, escaped(of));
        }
        let _ = writeln!(self.text, "{} {value}", if labels.is_empty() { "" } else { "}" });
    }
}

/// A label's value between its quotes.
fn escaped(value: &str) -> String {
    value.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;
    use storage::Histogram;

    #[test]
    fn families_have_help_type_and_escaped_labels() {
        let mut out = Exposition::default();
        out.counter("a_total", "How many.", 3);
        let mut gauges = out.gauges("b", "Of whom.");
        gauges.sample(&[("who", "a\\b\"c\nd")], 0.5);
        gauges.sample(&[("who", "e"), ("more", "f")], 1);
        let text = "# HELP a_total How many.\n# TYPE a_total counter\na_total 3\n# HELP b Of whom.\n# TYPE b gauge\n\
                    b{who=\"a\\\\b\\\"c\\nd\"} 0.5\nb{who=\"e\",more=\"f\"} 1\n";
        assert_eq!(out.finish(), text);
    }

    #[test]
    fn buckets_are_cumulative_and_in_seconds() {
        let (histogram, mut out) = (Histogram::default(), Exposition::default());
        for millis in [1, 2, 20_000] {
            histogram.observe(Duration::from_millis(millis));
        }
        out.histogram("t_seconds", "How long.", &histogram.view());
        let text = out.finish();
        assert!(text.contains("\nt_seconds_bucket{le=\"0.0001\"} 0\n"), "{text}");
        assert!(text.contains("\nt_seconds_bucket{le=\"0.001\"} 1\nt_seconds_bucket{le=\"0.0025\"} 2\n"), "{text}");
        assert!(
            text.ends_with("{le=\"10\"} 2\nt_seconds_bucket{le=\"+Inf\"} 3\nt_seconds_sum 20.003\nt_seconds_count 3\n")
        );
    }
}
