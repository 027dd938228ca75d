"""Collects samples by figure and server, and prints their medians and the medians of their ratios as Markdown."""

import sys
from collections import defaultdict
from statistics import median

RATIOS = [(f"new{nodes}", other) for nodes in (1, 3) for other in ("dovecot", "xapian", f"old{nodes}")]
RATIOS += [("filter1", "new1"), ("filter3", "new3"), ("witness", "full"), ("far", "near")]


def cell(samples: list[float]) -> str:
    if not samples:
        return ""
    value = median(samples)
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def progress(column: str, figures: dict[str, float]) -> None:
    print(f"{column}:", "; ".join(f"{name} {cell([value])}" for name, value in figures.items()), file=sys.stderr)


class Table:
    def __init__(self, columns: list[str]) -> None:
        self.columns = columns
        self.rows: dict[str, dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))

    def add(self, column: str, figures: dict[str, float]) -> None:
        """Ratios pair the samples of two columns in the order in which they were added."""
        for name, value in figures.items():
            self.rows[name][column].append(value)

    def ratios(self, name: str, column: str, other: str) -> list[float]:
        return [ours / theirs for ours, theirs in zip(self.rows[name][column], self.rows[name][other]) if theirs]

    def print(self) -> None:
        pairs = [pair for pair in RATIOS if set(pair) <= set(self.columns)]
        lines = [["", *self.columns, *map("/".join, pairs)]]
        for name, row in self.rows.items():
            ratios = [self.ratios(name, *pair) for pair in pairs]
            lines.append([name, *(cell(row[column]) for column in self.columns), *map(cell, ratios)])
        widths = [max(map(len, cells)) for cells in zip(*lines)]
        lines.insert(1, ["-" * width for width in widths])
        for line in lines:
            print("|", " | ".join(text.ljust(width) for text, width in zip(line, widths)), "|", flush=True)
