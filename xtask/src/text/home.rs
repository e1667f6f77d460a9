//! The first page: its words are `frontend/site/templates/home.html`, the list of lessons comes from the course.

use lessons::catalogue::{Entry, Part, minutes_of_the_hour};

use super::{Kind, Text, escaped, with_code};

/// `template` is the file, `still` the picture.
pub(crate) fn home(template: &str, still: &str, course: &[Entry]) -> Text {
    let parts = Part::ALL.map(|part| {
        let rows = part.lessons(course).map(row);
        format!(
            "<section class=\"part\" aria-label=\"{title}\"><h3>{title}</h3><ol>{}</ol></section>\n",
            rows.collect::<String>(),
            title = part.title(),
        )
    });
    let main = template
        .replace("MINUTES", &minutes_of_the_hour(course).to_string())
        .replace("STILL", still)
        .replace("COURSE", &parts.concat());
    Text { kind: Kind::Home, crumb: String::new(), main }
}

/// As `frontend/src/pages/home/catalogue.rs` draws a lesson that nobody has begun.
fn row(entry: &Entry) -> String {
    let short_way = match entry.in_an_hour {
        true => "<b class=\"short-way\" title=\"One of the lessons for an hour\"> ●</b>",
        false => "",
    };
    format!(
        "<li class=\"entry\"><span class=\"entry-number mono\">{}</span><div>\
         <p class=\"entry-title\"><a href=\"/lessons/{}\">{}</a>{short_way}</p>\
         <p class=\"entry-summary\">{}</p></div>\
         <span class=\"entry-note\">{} min</span></li>\n",
        entry.number,
        entry.slug,
        escaped(&entry.title),
        with_code(&entry.summary),
        entry.minutes,
    )
}
