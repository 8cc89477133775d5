//! Organisations and their users: with which keys they sign, and what their roles allow.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_machine::authority::can_give;
use verbund_model::resource::{
    KeyOwner, Organisation, RegisteredKey, RoleBinding, Site, User, UserRole,
};
use verbund_model::view::Kind;
use verbund_model::{OrgName, PublicKey, SiteName, UserId};
use verbund_operations::documents::values::user_role;
use verbund_operations::members::member::Member;
use verbund_operations::members::user::{self, bind_role};
use verbund_texts::{listed, local_of, t, word};
use verbund_view::kinds::standing;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Head, Page, Section, Table, Tone};
use crate::pages::gone;
use crate::pages::members::suspensions;
use crate::parts::{exclusion, line, path, section};
use crate::server::input::Input;

pub fn organisations(ui: &WebUi) -> Page {
    let mut people: BTreeMap<String, usize> = BTreeMap::new();
    for user in ui.live.typed::<User>(Kind::User) {
        *people.entry(user.organisation.to_string()).or_default() += 1;
    }

    let row = |one: &Arc<Organisation>| {
        let name = one.name.to_string();
        let count = people.get(&name).copied().unwrap_or_default();
        vec![
            Cell::link(name.as_str(), path("/people", &name)),
            one.display_name.clone().into(),
            standing(&serde_json::json!(one.standing)).into(),
            listed(one.roles.iter().map(word)).into(),
            count.to_string().into(),
        ]
    };
    let table = Table {
        caption: t!("page-people"),
        head: vec![
            t!("column-organisation"),
            t!("column-display-name"),
            t!("column-standing"),
            t!("column-roles"),
            t!("page-persons"),
        ],
        rows: ui.live.typed::<Organisation>(Kind::Organisation).iter().map(row).collect(),
        empty: t!("page-none"),
    };

    let own = own(ui).map(|(organisation, _)| organisation);
    let lead = own.map(|own| {
        Block::Links(vec![Cell::link(t!("page-own-organisation"), path("/people", own.as_str()))])
    });
    let sections = vec![section("list", t!("page-people"), vec![Block::Table(table)])];
    Page { title: t!("page-people"), lead: lead.into_iter().collect(), sections, ..Page::default() }
}

/// Returns the organisation and id of the user; `None` if the key that signs here belongs to
/// somebody else, such as a coordinator.
fn own(ui: &WebUi) -> Option<(OrgName, UserId)> {
    let key = ui.live.one_typed::<RegisteredKey>(Kind::Key, &ui.key.to_string())?;
    match &key.owner {
        KeyOwner::User { organisation, user } => Some((organisation.clone(), user.clone())),
        _ => None,
    }
}

/// Returns true if the user may manage the users of an organisation.
fn administers(ui: &WebUi, organisation: &OrgName) -> bool {
    let Some((own, user)) = own(ui) else { return false };
    own == *organisation
        && bindings(ui, organisation, Some(&user)).iter().any(|b| b.role == UserRole::Administrator)
}

fn bindings(ui: &WebUi, organisation: &OrgName, user: Option<&UserId>) -> Vec<Arc<RoleBinding>> {
    let mut all = ui.live.typed::<RoleBinding>(Kind::RoleBinding);
    all.retain(|one| {
        one.organisation == *organisation && user.is_none_or(|user| one.user == *user)
    });
    all
}

fn keys(ui: &WebUi, organisation: &OrgName, user: &UserId) -> Vec<Arc<RegisteredKey>> {
    let owner = KeyOwner::User { organisation: organisation.clone(), user: user.clone() };
    let mut all = ui.live.typed::<RegisteredKey>(Kind::Key);
    all.retain(|key| key.owner == owner);
    all
}

/// Returns a role with the sites to which it is limited.
fn role(binding: &RoleBinding) -> String {
    let name = binding.role.as_str();
    if binding.sites.is_empty() {
        name.to_owned()
    } else {
        format!("{name} ({})", listed(&binding.sites))
    }
}

/// Shows an organisation with its users, their keys and roles.
pub fn organisation(ui: &WebUi, name: &str) -> Option<Page> {
    let organisation = ui.live.one_typed::<Organisation>(Kind::Organisation, name)?;
    let own = administers(ui, &organisation.name);
    let mut users = ui.live.typed::<User>(Kind::User);
    users.retain(|user| user.organisation == organisation.name);

    let row = |user: &Arc<User>| {
        let keys = keys(ui, &organisation.name, &user.id);
        let valid = keys.iter().filter(|key| !key.revoked).count();
        let valid = if valid == 0 {
            Cell::marked(Tone::Warning, t!("page-no-key"))
        } else {
            valid.to_string().into()
        };
        let roles = bindings(ui, &organisation.name, Some(&user.id));
        let to = path(&path("/people", name), user.id.as_str());
        vec![
            Cell::link(user.id.as_str(), to),
            listed(roles.iter().map(|one| role(one))).into(),
            valid,
        ]
    };
    let people = Table {
        caption: t!("page-persons"),
        head: vec![t!("column-user"), t!("column-roles"), t!("page-valid-keys")],
        rows: users.iter().map(row).collect(),
        empty: t!("page-no-persons"),
    };

    let mut sections = vec![
        section("people", t!("page-persons"), vec![Block::Table(people)]),
        section("rights", t!("page-rights"), vec![Block::Table(rights(ui, &organisation))]),
    ];
    if organisation.standing.is_member() {
        sections.push(if own { inviting(&organisation) } else { closed(name) });
    }
    sections.extend(suspensions::of(
        ui,
        &Member::Organisation(organisation.name.clone()),
        organisation.standing,
    ));

    let mut links =
        vec![Cell::link(t!("page-as-document"), path("/resources/organisations", name))];
    let mut lead = Vec::new();
    if organisation.standing.is_member() {
        links.push(Cell::link(t!("page-exclude-organisation"), format!("/exclusion?org={name}")));
    } else {
        let title = t!(
            "page-organisation-former",
            standing = standing(&serde_json::json!(organisation.standing))
        );
        let lines = exclusion::of_organisation(ui, &organisation.name).into_iter().collect();
        lead.push(Block::Alert { tone: Tone::Info, title, lines });
    }

    let sites = ui
        .live
        .typed::<Site>(Kind::Site)
        .iter()
        .filter(|site| site.organisation == organisation.name)
        .count();
    let is_member = organisation.standing.is_member();
    let head = Head {
        state: Some(standing(&serde_json::json!(organisation.standing)).into()),
        figures: vec![
            (t!("page-persons"), users.len().to_string().into()),
            (t!("page-sites"), sites.to_string().into()),
            (t!("column-name"), name.into()),
        ],
        action: (own && is_member).then(|| Cell::link(t!("page-invite"), "#invite")),
        more: links,
        tabs: vec![
            (t!("page-persons"), &["people", "invite"]),
            (t!("page-rights"), &["rights", "suspension"]),
        ],
        ..Head::default()
    };
    Some(Page { title: organisation.display_name.clone(), head, lead, sections, ..Page::default() })
}

/// Explains that only administrators of the organisation can do this.
fn closed(organisation: &str) -> Section {
    section(
        "invite",
        t!("page-invite"),
        vec![Block::Text(t!("page-only-administrators", organisation = organisation))],
    )
}

/// Returns the roles that the organisation can give.
fn roles_of(organisation: &Organisation) -> Vec<UserRole> {
    UserRole::ALL
        .into_iter()
        .filter(|role| can_give(&organisation.roles, *role, verbund_machine::FORMAT))
        .collect()
}

/// Describes what a role allows.
fn described(role: UserRole) -> String {
    verbund_texts::text(&format!("may-{}", role.as_str()), &[])
}

/// Lists each role with what it allows, and who has it.
fn rights(ui: &WebUi, organisation: &Organisation) -> Table {
    let all = bindings(ui, &organisation.name, None);
    let row = |role: UserRole| {
        let who = all.iter().filter(|one| one.role == role).map(|one| match listed(&one.sites) {
            _ if one.sites.is_empty() => one.user.to_string(),
            sites => format!("{} ({sites})", one.user),
        });
        let who: Vec<String> = who.collect();
        let who = if who.is_empty() { t!("page-nobody") } else { who.join(", ") };
        vec![role.as_str().into(), described(role).into(), who.into()]
    };
    Table {
        caption: t!("page-rights"),
        head: vec![t!("column-role"), t!("page-may"), t!("page-who-may")],
        rows: roles_of(organisation).into_iter().map(row).collect(),
        empty: t!("page-none"),
    }
}

fn inviting(organisation: &Organisation) -> Section {
    let options = roles_of(organisation)
        .into_iter()
        .map(|role| (role.as_str().to_owned(), format!("{}: {}", role.as_str(), described(role))));
    let fields = vec![
        line("user", t!("column-user"), t!("page-user-hint")),
        line("key", t!("page-public-key"), t!("page-public-key-hint")),
        Field::Several {
            name: "role",
            label: t!("column-roles"),
            options: options.collect(),
            chosen: BTreeSet::new(),
        },
    ];

    let (action, button) =
        (path("/people", organisation.name.as_str()) + "/invite", t!("page-invite"));
    let form = Form { action, fields, button, ..Form::default() };
    section(
        "invite",
        t!("page-invite"),
        vec![Block::Text(t!("page-invite-text")), Block::Form(form)],
    )
}

/// Shows the keys and roles of a user.
pub fn person(ui: &WebUi, organisation: &str, name: &str) -> Option<Page> {
    let organisation = ui.live.one_typed::<Organisation>(Kind::Organisation, organisation)?;
    let user = ui.live.one_typed::<User>(Kind::User, &format!("{}.{name}", organisation.name))?;
    let may = administers(ui, &organisation.name);
    let at = path(&path("/people", organisation.name.as_str()), name);

    let held = bindings(ui, &organisation.name, Some(&user.id));
    let mut roles = Vec::new();
    let row = |one: &Arc<RoleBinding>| vec![role(one).into(), described(one.role).into()];
    roles.push(Block::Table(Table {
        caption: t!("column-roles"),
        head: vec![t!("column-role"), t!("page-may")],
        rows: held.iter().map(row).collect(),
        empty: t!("page-no-roles"),
    }));
    let mut signing = vec![Block::Table(keys_table(ui, &keys(ui, &organisation.name, &user.id)))];
    let mut sections = Vec::new();

    if may {
        roles.extend(held.iter().map(|one| withdrawing(&at, one)));
        roles.push(binding(ui, &organisation, &at));
        let valid = keys(ui, &organisation.name, &user.id).into_iter().filter(|key| !key.revoked);
        signing.extend(valid.map(|key| revoking(&at, &key)));
        let fields = vec![line("key", t!("page-public-key"), t!("page-public-key-hint"))];
        let (action, button) = (format!("{at}/add-key"), t!("page-add-key"));
        signing.push(Block::Form(Form { action, fields, button, ..Form::default() }));
    }

    sections.push(section("roles", t!("column-roles"), roles));
    sections.push(section("keys", t!("page-keys"), signing));
    if may {
        let fields =
            vec![Field::Tick { name: "sure", label: t!("page-delete-user-means", user = name) }];
        let (action, button) = (format!("{at}/delete"), t!("page-delete-user"));
        let form = Form { action, fields, button, kind: FormKind::Destructive };
        sections.push(section("delete", t!("page-delete-user"), vec![Block::Form(form)]));
    } else {
        sections.push(closed(organisation.name.as_str()));
    }
    let back =
        Cell::link(organisation.display_name.as_str(), path("/people", organisation.name.as_str()));
    Some(Page {
        title: t!("page-person-title", user = name),
        lead: vec![Block::Links(vec![back])],
        sections,
        ..Page::default()
    })
}

fn keys_table(ui: &WebUi, keys: &[Arc<RegisteredKey>]) -> Table {
    let row = |key: &Arc<RegisteredKey>| {
        let id = key.id.to_string();
        let since =
            ui.live.one(Kind::Key, &id).map(|resource| local_of(&resource.metadata.created));
        let state = match () {
            () if key.revoked => Cell::marked(Tone::Bad, t!("page-key-revoked")),
            () if key.id == ui.key => Cell::marked(Tone::Good, t!("page-key-here")),
            () => Cell::marked(Tone::Good, t!("page-key-valid")),
        };
        vec![
            Cell::link(key.id.0.short(), path("/resources/keys", &id)),
            state,
            since.unwrap_or_default().into(),
        ]
    };

    Table {
        caption: t!("page-keys"),
        head: vec![t!("column-key"), t!("column-state"), t!("column-since")],
        rows: keys.iter().map(row).collect(),
        empty: t!("page-no-key"),
    }
}

fn withdrawing(at: &str, binding: &RoleBinding) -> Block {
    let role = binding.role.as_str();
    let (action, button) = (format!("{at}/unbind"), t!("page-unbind", role = role));
    Block::Form(Form {
        action,
        fields: vec![Field::Hidden("role", role.to_owned())],
        button,
        ..Form::default()
    })
}

fn revoking(at: &str, key: &RegisteredKey) -> Block {
    let id = key.id.0.short();
    let fields = vec![
        Field::Hidden("key", key.id.to_string()),
        Field::Tick { name: "sure", label: t!("page-revoke-means", id = id.as_str()) },
    ];
    let (action, button) = (format!("{at}/revoke-key"), t!("page-revoke-key", id = id));
    Block::Form(Form { action, fields, button, kind: FormKind::Destructive })
}

fn binding(ui: &WebUi, organisation: &Organisation, at: &str) -> Block {
    let options = roles_of(organisation)
        .into_iter()
        .map(|role| (role.as_str().to_owned(), role.as_str().to_owned()))
        .collect();
    let mut sites = ui.live.typed::<Site>(Kind::Site);
    sites.retain(|site| site.organisation == organisation.name && site.standing.is_member());
    let sites: Vec<_> =
        sites.iter().map(|site| (site.name.to_string(), site.name.to_string())).collect();

    let mut fields = vec![Field::Choice {
        name: "role",
        label: t!("column-role"),
        options,
        value: String::new(),
    }];
    if !sites.is_empty() {
        let label = t!("page-only-at");
        fields.push(Field::Several {
            name: "site",
            label,
            options: sites,
            chosen: BTreeSet::new(),
        });
    }

    let (action, button) = (format!("{at}/bind"), t!("page-bind"));
    Block::Form(Form { action, fields, button, ..Form::default() })
}

/// Registers a user with the selected roles. Returns a page that explains what this user does next.
pub async fn invite(ui: &WebUi, organisation: &str, form: &Input) -> Result<Page, Failure> {
    let (organisation, user): (OrgName, UserId) = (organisation.parse()?, form.parse("user")?);
    let key: PublicKey = form.parse("key")?;
    let roles: Vec<UserRole> =
        form.all("role").map(user_role).collect::<Result<_, _>>().map_err(Failure::usage)?;

    ui.write_if(user::create(organisation.clone(), user.clone(), key)).await?;
    let mut failed = None;
    for role in roles {
        let (organisation, user) = (organisation.clone(), user.clone());
        // The user exists now. So the page reports this error in addition to the success.
        failed = failed
            .or(ui.write_if(bind_role(organisation, user, role, BTreeSet::new())).await.err());
    }

    let context = ui.client.context();
    let address = context
        .addresses
        .iter()
        .map(|one| format!(" --address {}", one.authority()))
        .collect::<String>();
    let (federation, pin) = (context.federation, context.pin);
    let add = format!(
        "verbund context add {user}{address} --federation {federation} --pin {pin} --key file:{user}.key"
    );

    let title = t!("page-invited", user = user.to_string());
    let mut lead = vec![Block::alert(Tone::Good, title.clone())];
    lead.extend(failed.iter().flat_map(crate::parts::failed));
    let to = path(&path("/people", organisation.as_str()), user.as_str());
    let blocks = vec![
        Block::Text(t!("page-invited-next", user = user.to_string())),
        Block::Code(add),
        Block::Links(vec![Cell::link(t!("page-person-title", user = user.to_string()), to)]),
    ];
    Ok(Page {
        title,
        lead,
        sections: vec![section("next", t!("page-next"), blocks)],
        ..Page::default()
    })
}

/// Changes the roles or keys of a user, or deletes the user. Returns the path of the page to show
/// next.
pub async fn change(
    ui: &WebUi,
    organisation: &str,
    user: &str,
    step: &str,
    form: &Input,
) -> Result<String, Failure> {
    let here = path(&path("/people", organisation), user);
    let above = path("/people", organisation);
    let (organisation, user): (OrgName, UserId) = (organisation.parse()?, user.parse()?);
    let role = || user_role(form.get("role")).map_err(Failure::usage);

    let (change, next) = match step {
        "bind" => {
            let sites: Result<BTreeSet<SiteName>, _> = form.all("site").map(str::parse).collect();
            (bind_role(organisation, user, role()?, sites?), here)
        }
        "unbind" => (user::unbind_role(organisation, user, role()?), here),
        "add-key" => (user::add_key(organisation, user, form.parse("key")?), here),
        "revoke-key" => {
            form.sure()?;
            (user::revoke_key(organisation, form.parse("key")?), here)
        }
        "delete" => {
            form.sure()?;
            (user::delete(organisation, user), above)
        }
        _ => return Err(gone()),
    };

    ui.write_if(change).await?;
    Ok(next)
}
