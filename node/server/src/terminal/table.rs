//! Aligns rows of text in columns.

use super::printable::printable;
use unicode_width::UnicodeWidthStr;

/// Rows in columns as wide as their widest cell; nothing behind the last. Cells are made printable.
pub fn table(rows: &[Vec<String>]) -> String {
    let shown = |row: &Vec<String>| row.iter().map(|cell| printable(cell).into_owned()).collect();
    let rows: Vec<Vec<String>> = rows.iter().map(shown).collect();
    let mut widths: Vec<usize> = Vec::new();
    for row in &rows {
        for (at, cell) in row.iter().enumerate() {
            let width = cell.width();
            match widths.get_mut(at) {
                Some(widest) => *widest = width.max(*widest),
                None => widths.push(width),
            }
        }
    }
    let mut text = String::new();
    for row in &rows {
        let cells: Vec<String> = row.iter().zip(&widths).map(|(cell, width)| padded(cell, *width)).collect();
        text.push_str(cells.join("  ").trim_end());
        text.push('\n');
    }
    text
}

/// The padding of `format!` counts characters, of which some take two columns and some none.
fn padded(cell: &str, width: usize) -> String {
    format!("{cell}{}", " ".repeat(width - cell.width()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wide_and_combining_characters_keep_columns_aligned() {
        let rows = ["山田花子", "Zoe\u{308}", "Annie"].map(|name| vec![name.to_owned(), "x".to_owned()]);
        assert_eq!(table(&rows), "山田花子  x\nZoe\u{308}       x\nAnnie     x\n");
    }
}
