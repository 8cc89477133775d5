use verbund_texts::{Lang, within};

use super::*;

fn page(blocks: Vec<Block>) -> Page {
    let sections = vec![Section { id: "one", title: "Eins".to_owned(), blocks }];
    Page { title: "Titel".to_owned(), sections, ..Page::default() }
}

#[test]
fn all_texts_are_escaped() {
    let evil = "<script>alert(1)</script>\"'><img src=x onerror=alert(1)>";
    let cell = || Cell::link(evil, evil).to(evil);
    let line = Field::Line {
        name: "n",
        label: evil.into(),
        hint: evil.into(),
        value: evil.into(),
        required: true,
    };
    let lines =
        Field::Lines { name: "m", label: evil.into(), hint: evil.into(), value: evil.into() };
    let options = vec![(evil.to_owned(), evil.to_owned())];
    let choice = Field::Choice { name: "c", label: evil.into(), options, value: evil.into() };
    let options = vec![(evil.to_owned(), evil.to_owned())];
    let several =
        Field::Several { name: "v", label: evil.into(), options, chosen: [evil.to_owned()].into() };
    let secret = Field::Secret { name: "p", label: evil.into(), hint: evil.into() };
    let tick = Field::Tick { name: "t", label: evil.into() };
    let refusal = Field::Refusal { title: evil.into(), lines: vec![evil.into()] };
    let message =
        Field::Message { name: "t", label: evil.into(), hint: evil.into(), value: evil.into() };
    let mut fields = vec![refusal, Field::Group(evil.into()), Field::Fault(evil.into()), message];
    fields.extend([Field::Hidden("h", evil.into()), line, lines, choice, several, secret, tick]);

    let pair = || (evil.to_owned(), evil.to_owned());
    let card = Card {
        icon: Some(Icon::Database),
        title: cell(),
        by: evil.into(),
        text: evil.into(),
        tags: vec![cell()],
        price: Some(pair()),
        facts: vec![pair()],
        action: Some(cell()),
        cue: Some(evil.into()),
    };
    let step =
        AxisStep { text: evil.into(), time: evil.into(), bar: Bar::of(1, 1, 2), tone: Tone::Bad };

    let site =
        SiteOnMap { name: evil.into(), land: "DE-SH".into(), tone: Tone::Good, href: evil.into() };
    let blocks = vec![
        Block::Text(evil.into()),
        Block::Alert { tone: Tone::Bad, title: evil.into(), lines: vec![cell()] },
        Block::Facts(vec![(evil.into(), cell())]),
        Block::Table(Table {
            caption: evil.into(),
            head: vec![evil.into()],
            rows: vec![vec![cell()]],
            empty: evil.into(),
        }),
        Block::Heading(evil.into()),
        Block::Text(format!("Run: verbund {evil}")),
        Block::Tree(Tree {
            caption: evil.into(),
            head: vec![evil.into(); 4],
            rows: vec![TreeRow {
                depth: 1,
                kind: evil.into(),
                name: evil.into(),
                state: cell(),
                reasons: vec![evil.into()],
                figures: vec![evil.into()],
                images: vec![evil.into()],
                link: Some(cell()),
            }],
        }),
        Block::Matrix(Matrix {
            caption: evil.into(),
            corner: evil.into(),
            columns: vec![(cell(), evil.into()); 20],
            rows: [Ok(vec![Some(cell())]), Err(evil.into())]
                .map(|cells| MatrixRow { name: cell(), note: evil.into(), cells })
                .into(),
        }),
        Block::Code(evil.into()),
        Block::Links(vec![cell()]),
        Block::Map(SitesOnMap { sites: vec![site] }),
        Block::Form(Form { action: evil.into(), fields, button: evil.into(), ..Form::default() }),
        Block::Details(evil.into(), vec![Block::Text(evil.into())]),
        Block::Tabs(vec![cell()]),
        Block::Cards(vec![card]),
        Block::Copyable(vec![pair()]),
        Block::Thread(vec![Post {
            author: evil.into(),
            time: evil.into(),
            text: evil.into(),
            is_own: true,
        }]),
        Block::Chart(vec![Column { label: cell(), text: evil.into(), value: 1 }]),
        Block::Axis(Axis { marks: vec![evil.into()], steps: vec![step] }),
    ];

    let frame = Frame {
        federation: evil.into(),
        person: evil.into(),
        path: evil.into(),
        ..Frame::default()
    };
    let frame =
        Frame { source: evil.into(), messages: vec![Block::alert(Tone::Bad, evil)], ..frame };
    let head = Head {
        state: Some(cell()),
        text: evil.into(),
        figures: vec![(evil.into(), cell())],
        action: Some(cell()),
        more: vec![cell()],
        tabs: vec![(evil.into(), &["one"])],
    };
    let html = render(&Frame { trail: vec![cell()], ..frame }, &Page { head, ..page(blocks) });

    let count = |wanted: &str| html.matches(wanted).count();
    assert_eq!(count("<script"), 1, "only the script of the page itself is allowed");
    assert_eq!(
        (count("<img"), count("=x onerror")),
        (1, count("&lt;img src=x onerror")),
        "only the mark is an image"
    );
    assert!(count("&lt;script&gt;") > 20, "control: all texts were rendered");
}

#[test]
fn frame_marks_language_and_current_tab() {
    let tab =
        |href, count, here| Tab { icon: Icon::Home, text: "Bereich".to_owned(), href, count, here };
    let tabs = vec![tab("/", 0, false), tab("/workloads", 3, true)];
    let frame = Frame { tabs, path: "/workloads/kfz?q=1".into(), ..Frame::default() };
    let german = within(Lang::De, || render(&frame, &page(Vec::new())));
    assert!(german.contains("<html lang=\"de\">") && german.contains("Zum Inhalt"), "{german}");
    assert_eq!(german.matches("aria-current=\"page\"").count(), 1);
    assert!(german.contains("href=\"/workloads\" aria-current=\"page\""), "{german}");
    assert!(within(Lang::En, || render(&frame, &page(Vec::new()))).contains("<html lang=\"en\">"));
}

/// Otherwise, users could neither search by a single field nor clear the search.
#[test]
fn search_form_requires_no_field() {
    let html = |kind| {
        let line = Field::Line {
            name: "q",
            label: "Suche".into(),
            hint: String::new(),
            value: String::new(),
            required: true,
        };
        let form = Form { action: "/".into(), kind, fields: vec![line], button: "Finden".into() };
        render(&Frame::default(), &page(vec![Block::Form(form)]))
    };
    assert!(!html(FormKind::Search).contains(" required"), "{}", html(FormKind::Search));
    assert!(
        html(FormKind::Change).contains(" required"),
        "control: other forms require their fields"
    );
}

/// Labels and screen readers refer to fields by id.
#[test]
fn fields_of_the_same_name_get_unique_ids() {
    let form = || {
        let line = |name| Field::Line {
            name,
            label: "L".into(),
            hint: "H".into(),
            value: String::new(),
            required: true,
        };
        let options = vec![("a".into(), "A".into()), ("b".into(), "B".into())];
        let several = Field::Several {
            name: "s",
            label: "S".into(),
            options,
            chosen: ["b".to_owned()].into(),
        };
        Block::Form(Form { fields: vec![line("key"), several], ..Form::default() })
    };
    let html = render(&Frame::default(), &page(vec![form(), form()]));
    let mut ids: Vec<&str> =
        html.split(" id=\"").skip(1).filter_map(|rest| rest.split('"').next()).collect();
    assert!(ids.contains(&"key") && ids.contains(&"key-2-hint") && ids.contains(&"s-4"), "{ids:?}");
    let count = ids.len();
    ids.sort_unstable();
    ids.dedup();
    assert_eq!(ids.len(), count, "{ids:?}");
    assert_eq!(html.matches("checked").count(), 2);
}

#[test]
fn old_data_is_never_good() {
    let site =
        SiteOnMap { name: "nord".into(), land: "DE-SH".into(), tone: Tone::Good, href: "/".into() };
    let cells = Block::Links(vec![Cell::marked(Tone::Good, "bereit")]);
    let page = page(vec![
        Block::alert(Tone::Good, "Alles"),
        cells,
        Block::Map(SitesOnMap { sites: vec![site] }),
    ]);
    let good =
        |is_old| render(&Frame { is_old, ..Frame::default() }, &page).matches(" good\"").count();
    assert_eq!((good(false), good(true)), (3, 0));
}

#[test]
fn shares_never_exceed_the_bar() {
    assert_eq!(Bar::of(3, 3, 4), Bar { first: 75, second: 25 });
    assert_eq!(Bar::of(u64::MAX, 1, 0), Bar { first: 100, second: 0 });
}

#[test]
fn empty_table_shows_its_message() {
    let table =
        Table { empty: "Nichts wartet.".into(), head: vec!["Name".into()], ..Table::default() };
    let html = render(&Frame::default(), &page(vec![Block::Table(table)]));
    assert!(html.contains("Nichts wartet.") && !html.contains("<table"), "{html}");
}

#[test]
fn map_has_a_tile_for_every_land() {
    let laender = [
        "BB", "BE", "BW", "BY", "HB", "HE", "HH", "MV", "NI", "NW", "RP", "SH", "SL", "SN", "ST",
        "TH",
    ];
    for land in laender {
        let site = SiteOnMap {
            name: "hier".into(),
            land: format!("DE-{land}"),
            tone: Tone::Bad,
            href: "/sites/hier".into(),
        };
        let html =
            render(&Frame::default(), &page(vec![Block::Map(SitesOnMap { sites: vec![site] })]));
        assert_eq!(html.matches("land bad").count(), 1, "{land}");
    }
}

#[test]
fn portal_has_no_links_to_pages_that_it_does_not_serve() {
    let links =
        || vec![Cell::link("Bestellung", "/orders/a#costs"), Cell::link("Standort", "/sites/nord")];
    let facts = Block::Facts(links().into_iter().map(|link| (String::new(), link)).collect());
    let html = |place| {
        render(
            &Frame { place, ..Frame::default() },
            &page(vec![facts.clone(), Block::Links(links())]),
        )
    };

    let portal = html(Place::Portal(|path| path == "/orders/a"));
    assert_eq!(
        (portal.matches("/orders/a#costs").count(), portal.matches("/sites").count()),
        (2, 0)
    );
    assert_eq!(html(Place::Local).matches("/sites").count(), 2);
}
