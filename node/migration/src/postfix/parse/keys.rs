//! Postfix can ask a database for one key, but cannot list its keys. The table's own query says where they are:
//! `SELECT destination FROM aliases WHERE source = '%s'` has them in `SELECT DISTINCT source FROM aliases`.
//!
//! This module rewrites a table's configuration so, for `postmap` to run. The result is only a list of candidates:
//! each is then looked up in the real table, which decides.

use super::table::logical_lines;

/// Parameters that shape or restrict the result, in mysql_table(5), pgsql_table(5), sqlite_table(5) and ldap_table(5).
const OF_QUERY: &str = "query select_field table where_field additional_conditions select_function result_format \
    result_filter domain expansion_limit size_limit query_filter result_attribute special_result_attribute \
    terminal_result_attribute leaf_result_attribute";

/// The configuration of a table that answers any key with many keys of the real one, separated by commas.
#[derive(Debug, PartialEq)]
pub struct Listing {
    /// Holds the database's password.
    pub configuration: String,
    /// Whether they are local parts, which the query joins with a domain.
    pub has_local_parts: bool,
}

/// Whether the table's query takes addresses apart, so that it may have any local part at any domain.
pub fn splits_addresses(configuration: &str) -> bool {
    ["%u", "%d"].iter().any(|part| configuration.contains(part))
}

/// One for each column or attribute that the query compares with the key.
pub fn listings(configuration: &str, is_ldap: bool) -> Vec<Listing> {
    let lines = logical_lines(configuration);
    let pairs = lines.iter().filter_map(|(_, line)| line.split_once('=')).map(|(name, it)| (name.trim(), it.trim()));
    let (of_query, others): (Vec<_>, Vec<_>) = pairs.partition(|(name, _)| OF_QUERY.split(' ').any(|it| it == *name));
    let get = |name: &str| of_query.iter().chain(&others).rfind(|(known, _)| *known == name).map(|(_, value)| *value);

    let mut queries = match (get("query"), get("where_field").zip(get("table"))) {
        _ if is_ldap && get("search_base").is_some_and(|base| base.contains('%')) => Vec::new(),
        _ if is_ldap => attributes(get("query_filter").unwrap_or("(mailacceptinggeneralid=%s)")),
        (Some(query), _) => columns(query),
        (None, Some((column, table))) => vec![(format!("query = SELECT DISTINCT {column} FROM {table}"), false)],
        (None, None) => Vec::new(),
    };
    queries.sort();
    queries.dedup();

    let connection: String = others.iter().map(|(name, value)| format!("{name} = {value}\n")).collect();
    let listing =
        |(query, has_local_parts)| Listing { configuration: format!("{connection}{query}\n"), has_local_parts };
    queries.into_iter().map(listing).collect()
}

fn attributes(filter: &str) -> Vec<(String, bool)> {
    let conditions = filter.split(['(', ')']).filter_map(|condition| condition.split_once('='));
    let query = |(name, value): (&str, &str)| {
        (format!("query_filter = ({name}=*)\nresult_attribute = {name}"), value.contains("%u"))
    };
    conditions.filter(|(_, value)| value.contains('%')).map(query).collect()
}

fn columns(query: &str) -> Vec<(String, bool)> {
    let mut found = Vec::new();
    let mut start = 0;
    for (number, piece) in query.split('\'').enumerate() {
        let is_key = number % 2 == 1 && ["%s", "%u", "%d"].iter().any(|part| piece.to_lowercase().contains(part));
        if is_key
            && let before = &query[..start - 1]
            && let after = query.get(start + piece.len() + 1..).unwrap_or_default()
            && let Some((column, tables)) = compared_with(before).or(searched_set(before, after)).zip(tables_of(before))
        {
            found.push((format!("query = SELECT DISTINCT {column} FROM {tables}"), piece == "%u"));
        }
        start += piece.len() + 1;
    }
    found
}

/// The column of `FIND_IN_SET('%s', column)`, which holds keys between commas.
fn searched_set<'a>(before: &str, after: &'a str) -> Option<&'a str> {
    let column = after.trim_start().strip_prefix(',')?.split(')').next()?.trim();
    before.trim_end().to_ascii_lowercase().ends_with("find_in_set(").then_some(column)
}

/// What stands left of the `=` or `LIKE` at the end of `before`.
fn compared_with(before: &str) -> Option<&str> {
    let is_in_name = |letter: char| letter.is_alphanumeric() || "_.`\"".contains(letter);
    let before = before.trim_end();
    // As in `= lower('%s')`.
    let before = before.strip_suffix('(').map_or(before, |call| call.trim_end_matches(is_in_name).trim_end());
    let like =
        || before.len().checked_sub(" like".len()).filter(|at| before.as_bytes()[*at..].eq_ignore_ascii_case(b" like"));
    let left = before.strip_suffix('=').or_else(|| before.get(..like()?))?.trim_end();

    // A name, perhaps with arguments.
    let mut depth = 0;
    let mut letters = left.char_indices().rev().take_while(|(_, letter)| {
        depth += i32::from(*letter == ')');
        let is_inside = depth > 0;
        depth -= i32::from(*letter == '(');
        is_inside || is_in_name(*letter)
    });
    letters.by_ref().last().map(|(start, _)| &left[start..])
}

/// The FROM clause of the innermost SELECT that is still open at the end of `before`.
fn tables_of(before: &str) -> Option<&str> {
    let lower = before.to_ascii_lowercase().replace('\t', " ");
    let (mut depth, mut end) = (0_usize, None);
    for (at, letter) in lower.char_indices().rev() {
        match letter {
            ')' => depth += 1,
            '(' => depth = depth.saturating_sub(1),
            _ if depth > 0 => {}
            _ if lower[at..].starts_with(" where ") => end = Some(at),
            _ if lower[at..].starts_with(" from ") => return before.get(at + " from ".len()..end?).map(str::trim),
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listed(configuration: &str, is_ldap: bool) -> String {
        let all = listings(&format!("password = a=b\ndomain = x.test\n{configuration}"), is_ldap);
        let query = |it: &Listing| it.configuration.strip_prefix("password = a=b\n").unwrap().trim().to_owned();
        Vec::from_iter(all.iter().map(query)).join("; ").replace("query = SELECT DISTINCT ", "")
    }

    #[test]
    fn a_query_names_the_columns_that_hold_its_keys() {
        for (query, expected) in [
            ("SELECT goto FROM alias\n  WHERE address='%s' AND active = '1'", "address FROM alias"),
            ("select 1 from `users` where lower(`mail`) = lower('%s')", "lower(`mail`) FROM `users`"),
            (
                "SELECT 1 FROM users WHERE email LIKE '%%@%s' UNION SELECT 1 FROM a WHERE (s='%s')",
                "email FROM users; s FROM a",
            ),
            ("SELECT t FROM a WHERE id IN (SELECT id FROM b WHERE on = 1) AND a.k = '%s'", "a.k FROM a"),
            (
                "SELECT 1 FROM m JOIN d ON (m.d = d.id) WHERE CONCAT(m.n, '@', d.n)='%s'",
                "CONCAT(m.n, '@', d.n) FROM m JOIN d ON (m.d = d.id)",
            ),
            (
                "SELECT goto FROM a, d WHERE d.name = '%d' AND a.k = CONCAT('%u', '@', d.to)",
                "a.k FROM a, d; d.name FROM a, d",
            ),
            ("SELECT mail FROM u WHERE mail = '%s' OR FIND_IN_SET('%s', others)", "mail FROM u; others FROM u"),
            ("SELECT lookup('%s')", ""),
        ] {
            assert_eq!(listed(&format!("query = {query}"), false), expected);
        }
        assert_eq!(listed("table = alias\nselect_field = goto\nwhere_field = address", false), "address FROM alias");
    }

    #[test]
    fn a_filter_names_the_attributes_that_hold_its_keys() {
        let filter = "query_filter = (&(objectClass=person)(mailAlias=%s))\nresult_attribute = mail";
        assert_eq!(listed(filter, true), "query_filter = (mailAlias=*)\nresult_attribute = mailAlias");
        assert_eq!(listed(&format!("search_base = dc=%d\n{filter}"), true), "");
    }
}
