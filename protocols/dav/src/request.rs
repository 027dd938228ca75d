//! A request as the service needs it: the method, the parsed path, the header fields of DAV, and the body.

use super::error::Error;
use super::path::{Path, path_of};
use super::write::refile::Refiling;
use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// A request, without its credentials.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request {
    /// Its method.
    pub method: Method,
    /// Its target.
    pub path: Path,
    /// Its header fields.
    pub headers: Headers,
    /// Empty for none.
    pub body: Bytes,
}

/// The methods of the service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Method {
    Options,
    Get,
    Head,
    Propfind,
    Report,
    Put,
    Delete,
    Move,
    Copy,
    Mkcol,
    Mkcalendar,
    Proppatch,
    Post,
}

/// Header fields. Several lines of one name are joined with commas.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Headers {
    /// RFC 4918 section 10.2.
    pub depth: Option<Depth>,
    /// RFC 9110 section 13.1.1.
    pub if_match: Option<String>,
    /// RFC 9110 section 13.1.2.
    pub if_none_match: Option<String>,
    /// RFC 6638 section 8.3.
    pub if_schedule_tag_match: Option<String>,
    /// With its parameters.
    pub content_type: Option<String>,
    /// RFC 9110 section 12.5.1.
    pub accept: Option<String>,
    /// RFC 8144. The older `Brief: t` and `Depth: 1,noroot` appear here as their preferences.
    pub prefer: Option<String>,
    /// For quirks.
    pub user_agent: Option<String>,
    /// RFC 4918 section 10.3.
    pub destination: Option<Path>,
    /// RFC 4918 section 10.6; true by default.
    pub overwrite: bool,
    /// RFC 6638 section 8.1; true by default.
    pub schedule_reply: bool,
    /// Whether a change sends its scheduling messages. Only JMAP can switch that off.
    pub schedules: bool,
    /// Whether a PUT only deletes occurrences, which a full account may do although it adds a line. Only JMAP knows.
    #[serde(default)]
    pub only_deletes: bool,
    /// RFC 9110 section 12.5.4, for the mail that a change sends. Changes are planned on the client's node.
    #[serde(skip)]
    pub accept_language: Option<String>,
    /// For a PUT of a meeting that comes from another account. No client can set it.
    #[serde(skip)]
    pub refiling: Option<Refiling>,
    /// The request's path as the client encoded it, which hrefs repeat. Without it they use [`Path::href`].
    pub target: Option<String>,
}

/// How far below its target a request reaches.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Depth {
    /// The target alone.
    Zero,
    /// The target and its members.
    One,
    /// The target and everything below it.
    Infinity,
}

const METHODS: [(&str, Method); 13] = [
    ("OPTIONS", Method::Options),
    ("GET", Method::Get),
    ("HEAD", Method::Head),
    ("PROPFIND", Method::Propfind),
    ("REPORT", Method::Report),
    ("PUT", Method::Put),
    ("DELETE", Method::Delete),
    ("MOVE", Method::Move),
    ("COPY", Method::Copy),
    ("MKCOL", Method::Mkcol),
    ("MKCALENDAR", Method::Mkcalendar),
    ("PROPPATCH", Method::Proppatch),
    ("POST", Method::Post),
];

impl Method {
    /// The value of `Allow`.
    pub const ALLOWED: &'static str =
        "OPTIONS, GET, HEAD, PROPFIND, REPORT, PUT, DELETE, MOVE, COPY, MKCOL, MKCALENDAR, PROPPATCH, POST";

    /// The method of a name in upper case.
    pub fn parse(name: &str) -> Option<Method> {
        METHODS.iter().find(|(known, _)| *known == name).map(|(_, method)| *method)
    }

    /// Its name in upper case.
    pub fn name(self) -> &'static str {
        METHODS.iter().find(|(_, method)| *method == self).map_or("", |(name, _)| *name)
    }

    /// Whether it changes nothing.
    pub fn is_read(self) -> bool {
        matches!(self, Method::Options | Method::Get | Method::Head | Method::Propfind | Method::Report)
    }
}

impl Request {
    /// Reads a request. The names in `headers` are in lower case.
    ///
    /// # Errors
    /// 405 for another method, 404 for another path (409 if the method would create it), and 400 for a bad field.
    pub fn parse(method: &str, raw_path: &str, headers: &[(String, String)], body: Bytes) -> Result<Request, Error> {
        let method = Method::parse(method).ok_or_else(Error::method_not_allowed)?;
        let path = Path::parse(raw_path).ok_or_else(|| match method {
            Method::Put | Method::Mkcol | Method::Mkcalendar => {
                Error::Status(409, "Nothing can be created at this path.".to_owned())
            }
            _ => Error::not_found(),
        })?;
        let headers = Headers { target: path_of(raw_path).map(str::to_owned), ..Headers::parse(headers)? };
        Ok(Request { method, path, headers, body })
    }

    /// The target's href in the client's own encoding. That of a collection ends with `/`.
    pub fn href(&self) -> String {
        match (&self.headers.target, &self.path) {
            (None, path) => path.href(),
            (Some(target), Path::Resource(..) | Path::Published(..)) => target.clone(),
            (Some(target), _) => format!("{}/", target.trim_end_matches('/')),
        }
    }
}

impl Default for Headers {
    fn default() -> Headers {
        Headers {
            depth: None,
            if_match: None,
            if_none_match: None,
            if_schedule_tag_match: None,
            content_type: None,
            accept: None,
            prefer: None,
            user_agent: None,
            destination: None,
            overwrite: true,
            schedule_reply: true,
            schedules: true,
            only_deletes: false,
            accept_language: None,
            refiling: None,
            target: None,
        }
    }
}

impl Headers {
    /// Whether `Prefer` has a preference, such as `return=minimal`.
    pub fn prefers(&self, preference: &str) -> bool {
        let mut all = self.prefer.iter().flat_map(|prefer| prefer.split([',', ';']));
        all.any(|one| one.replace([' ', '\t', '"'], "").eq_ignore_ascii_case(preference))
    }

    fn parse(fields: &[(String, String)]) -> Result<Headers, Error> {
        let field = |name: &str| {
            let values: Vec<&str> = fields.iter().filter(|field| field.0 == name).map(|field| field.1.trim()).collect();
            (!values.is_empty()).then(|| values.join(", "))
        };
        let invalid = |name: &str| Error::Status(400, format!("The header field {name} is invalid."));
        let flag = |name: &str| match field(name).as_deref() {
            None | Some("T" | "t") => Ok(true),
            Some("F" | "f") => Ok(false),
            Some(_) => Err(invalid(name)),
        };
        let mut prefer: Vec<String> = field("prefer").into_iter().collect();
        if field("brief").is_some_and(|brief| brief.eq_ignore_ascii_case("t")) {
            prefer.push("return=minimal".to_owned());
        }
        let depth = field("depth").map(|depth| depth.to_ascii_lowercase().replace(' ', ""));
        if depth.as_ref().is_some_and(|depth| depth.ends_with(",noroot")) {
            prefer.push("depth-noroot".to_owned());
        }
        let depth = match depth.as_deref().map(|depth| depth.trim_end_matches(",noroot")) {
            None => None,
            Some("0") => Some(Depth::Zero),
            Some("1") => Some(Depth::One),
            Some("infinity") => Some(Depth::Infinity),
            Some(_) => return Err(invalid("depth")),
        };
        let outside = || Error::Status(403, "The destination is no path of this service.".to_owned());
        Ok(Headers {
            depth,
            if_match: field("if-match"),
            if_none_match: field("if-none-match"),
            if_schedule_tag_match: field("if-schedule-tag-match"),
            content_type: field("content-type"),
            accept: field("accept"),
            prefer: (!prefer.is_empty()).then(|| prefer.join(", ")),
            user_agent: field("user-agent"),
            destination: field("destination").map(|url| Path::parse(&url).ok_or_else(outside)).transpose()?,
            overwrite: flag("overwrite")?,
            schedule_reply: flag("schedule-reply")?,
            schedules: true,
            only_deletes: false,
            accept_language: field("accept-language"),
            refiling: None,
            target: None,
        })
    }
}
