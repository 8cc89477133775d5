//! Metrics in Prometheus' text format. Their values are collected for each page.

use std::fmt;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::{
    CounterValueEncoder, DescriptorEncoder, EncodeCounterValue, EncodeGaugeValue,
    GaugeValueEncoder, NoLabelSet, prometheus_text,
};
use prometheus_client::metrics::MetricType;
use prometheus_client::registry::Registry;

/// Content type of the page.
pub const TYPE: &str = prometheus_text::CONTENT_TYPE;

/// Labels that distinguish the values of a metric.
pub type Labels = Vec<(&'static str, String)>;

/// A page of metrics. It also lists metrics without a value, so that users see all that exist.
#[derive(Debug, Default)]
pub struct Page(Vec<Metric>);

#[derive(Debug)]
struct Metric {
    name: String,
    help: String,
    kind: MetricType,
    values: Vec<(Labels, Number)>,
}

impl Page {
    /// Adds a metric with one value.
    pub fn gauge(&mut self, name: &str, help: &str, value: impl Into<Number>) {
        self.gauges(name, help, [(Labels::new(), value)]);
    }

    /// Adds a metric with one value for each set of labels.
    pub fn gauges<N: Into<Number>>(
        &mut self,
        name: &str,
        help: &str,
        values: impl IntoIterator<Item = (Labels, N)>,
    ) {
        let values = values.into_iter().map(|(labels, value)| (labels, value.into())).collect();
        self.0.push(Metric {
            name: name.to_owned(),
            help: help.to_owned(),
            kind: MetricType::Gauge,
            values,
        });
    }

    /// Adds a counter since the start of the process. `name` gets the suffix `_total`.
    pub fn counter(&mut self, name: &str, help: &str, value: u64) {
        let values = vec![(Labels::new(), value.into())];
        self.0.push(Metric {
            name: name.to_owned(),
            help: help.to_owned(),
            kind: MetricType::Counter,
            values,
        });
    }

    /// Returns the text of the page.
    pub fn text(self) -> String {
        let mut registry = Registry::default();
        registry.register_collector(Box::new(self));
        text(&registry)
    }
}

/// Returns the text of all metrics in a registry.
pub fn text(registry: &Registry) -> String {
    let mut text = String::new();
    // Writing to a string cannot fail, and no number here is larger than the encoder takes.
    let _ = prometheus_text::encode(&mut text, registry);
    text
}

impl Collector for Page {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        for Metric { name, help, kind, values } in &self.0 {
            let mut metric = encoder.encode_descriptor(name, help, None, *kind)?;
            for (labels, value) in values {
                let mut one = metric.encode_family(labels)?;
                match kind {
                    MetricType::Counter => one.encode_counter::<NoLabelSet, _, u64>(value, None)?,
                    _ => one.encode_gauge(value)?,
                }
            }
        }
        Ok(())
    }
}

#[derive(Clone, Copy, Debug)]
pub enum Number {
    Whole(u64),
    Real(f64),
}

impl From<u64> for Number {
    fn from(value: u64) -> Self {
        Self::Whole(value.min(i64::MAX.unsigned_abs()))
    }
}

impl From<u32> for Number {
    fn from(value: u32) -> Self {
        Self::Whole(value.into())
    }
}

impl From<usize> for Number {
    fn from(value: usize) -> Self {
        u64::try_from(value).unwrap_or(u64::MAX).into()
    }
}

impl From<bool> for Number {
    fn from(value: bool) -> Self {
        Self::Whole(value.into())
    }
}

impl From<f64> for Number {
    fn from(value: f64) -> Self {
        Self::Real(value)
    }
}

impl EncodeGaugeValue for Number {
    fn encode(&self, encoder: &mut GaugeValueEncoder<'_>) -> fmt::Result {
        match self {
            Self::Whole(value) => EncodeGaugeValue::encode(value, encoder),
            Self::Real(value) => EncodeGaugeValue::encode(value, encoder),
        }
    }
}

impl EncodeCounterValue for Number {
    fn encode(&self, encoder: &mut CounterValueEncoder<'_>) -> fmt::Result {
        match self {
            Self::Whole(value) => EncodeCounterValue::encode(value, encoder),
            Self::Real(value) => EncodeCounterValue::encode(value, encoder),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_is_in_prometheus_text_format() {
        let mut page = Page::default();
        page.gauges(
            "x",
            "help",
            [(vec![("a", "b\"c\\d\ne".to_owned()), ("f", "g".to_owned())], 1_u64)],
        );
        page.gauges::<u64>("none", "nothing yet", []);
        page.gauge("half", "a half", 0.5);
        page.counter("done", "what was done", u64::MAX);
        let expected = "# HELP x help\n# TYPE x gauge\nx{a=\"b\\\"c\\\\d\\ne\",f=\"g\"} 1\n# HELP none nothing yet\n\
                        # TYPE none gauge\n# HELP half a half\n# TYPE half gauge\nhalf 0.5\n# HELP done_total what was done\n\
                        # TYPE done_total counter\ndone_total 9223372036854775807\n";
        assert_eq!(page.text(), expected);
    }
}
