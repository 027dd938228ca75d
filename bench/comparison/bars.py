"""Compares figures with the bars that they must meet."""

from table import cell


class Bars:
    def __init__(self) -> None:
        self.verdicts: list[tuple[bool, str]] = []

    def at_most(self, name: str, figure: float, bar: float) -> None:
        self.verdicts.append((figure <= bar, f"{name}: {cell([figure])}, at most {cell([bar])}"))

    def at_least(self, name: str, figure: float, bar: float) -> None:
        self.verdicts.append((figure >= bar, f"{name}: {cell([figure])}, at least {cell([bar])}"))

    def report(self) -> int:
        """Prints the verdicts, and returns the exit code."""
        print()
        for is_met, text in self.verdicts:
            print("met   " if is_met else "MISSED", text)
        return 0 if all(is_met for is_met, _ in self.verdicts) else 1
