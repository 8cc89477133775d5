//! Draws bars, charts and time axes. Their texts are HTML, so that they wrap, scale and are read
//! aloud. The page's policy forbids inline styles, so sizes are attributes of SVG.

use maud::{Html, html};

use crate::html::render::Renderer;
use crate::html::{Axis, Bar, Column};

pub fn bar(Bar { first, second }: Bar) -> Html {
    html! {
        svg.shares viewBox="0 0 100 1" preserveAspectRatio="none" aria-hidden="true" {
            rect.first width=(first) height="1" {}
            rect.second x=(first) width=(second) height="1" {}
        }
    }
}

impl Renderer<'_> {
    pub(super) fn chart(&self, columns: &[Column]) -> Html {
        let most = columns.iter().map(|column| column.value).max().unwrap_or(0);
        html! {
            ol.chart {
                @for column in columns {
                    @let height = Bar::of(column.value, 0, most).first.max(1);
                    li {
                        span.label { (self.cell(&column.label)) }
                        svg.upright aria-hidden="true" { rect y={ (100 - height) "%" } width="100%" height={ (height) "%" } rx="3" {} }
                        svg.lying aria-hidden="true" { rect width={ (height) "%" } height="100%" rx="3" {} }
                        span.value { (column.text) }
                    }
                }
            }
        }
    }

    pub(super) fn axis(&self, Axis { marks, steps }: &Axis) -> Html {
        let gaps = marks.len().saturating_sub(1).max(1);
        html! {
            ol.axis {
                @for step in steps {
                    @let Bar { first, second } = step.bar;
                    li.(step.tone.class()) {
                        p { (self.text(&step.text)) " " span { (self.text(&step.time)) } }
                        svg aria-hidden="true" {
                            @for mark in 0..=gaps { @let x = format!("{}%", mark * 100 / gaps); line x1=(x) x2=(x) y2="100%" {} }
                            svg y="50%" {
                                rect x={ (first) "%" } y="-5" width={ (second) "%" } height="10" {}
                                circle cx={ (first + second) "%" } r="8" {}
                            }
                        }
                    }
                }
            }
            p.marks aria-hidden="true" { @for mark in marks { span { (mark) } } }
        }
    }
}
