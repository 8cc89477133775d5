//! Icons, from the set Lucide. They only repeat what a text beside them says.

use icondata_lu as lu;
use maud::{Html, Output, ToHtml, html};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Icon {
    Good,
    Warning,
    Bad,
    Info,
    Unknown,
    Home,
    Overview,
    Workloads,
    Sites,
    Catalogue,
    Orders,
    Costs,
    ToDo,
    Administration,
    Search,
    Copy,
    Person,
    Database,
    Storage,
    Media,
    Compute,
    Network,
    Security,
    Identity,
    Web,
    Application,
    Analytics,
    Tools,
    Other,
}

impl ToHtml for Icon {
    fn append_html_to(&self, output: &mut Output) {
        let icon = match self {
            Self::Good => lu::LuCircleCheck,
            Self::Warning => lu::LuTriangleAlert,
            Self::Bad => lu::LuCircleX,
            Self::Info => lu::LuInfo,
            Self::Unknown => lu::LuCircleHelp,
            Self::Home => lu::LuHouse,
            Self::Overview => lu::LuLayoutDashboard,
            Self::Workloads => lu::LuBoxes,
            Self::Sites => lu::LuMapPin,
            Self::Catalogue => lu::LuStore,
            Self::Orders => lu::LuPackage,
            Self::Costs => lu::LuReceiptEuro,
            Self::ToDo => lu::LuListTodo,
            Self::Administration => lu::LuSettings,
            Self::Search => lu::LuSearch,
            Self::Copy => lu::LuCopy,
            Self::Person => lu::LuUser,
            Self::Database => lu::LuDatabase,
            Self::Storage => lu::LuHardDrive,
            Self::Media => lu::LuVideo,
            Self::Compute => lu::LuCpu,
            Self::Network => lu::LuNetwork,
            Self::Security => lu::LuShield,
            Self::Identity => lu::LuKeyRound,
            Self::Web => lu::LuGlobe,
            Self::Application => lu::LuBriefcase,
            Self::Analytics => lu::LuChartColumn,
            Self::Tools => lu::LuWrench,
            Self::Other => lu::LuLayers,
        };
        let shapes = Html::from_already_escaped_const(icon.data);
        output.push(html! { svg.icon viewBox="0 0 24 24" aria-hidden="true" { (shapes) } });
    }
}
