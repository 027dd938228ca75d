"""The harness's clients, for the numbered users and the messages of `mix`."""

from harness import clients
from mix import Message, address

PASSWORD = "benchmark-secret"


class Smtp(clients.Smtp):
    def deliver(self, message: Message) -> None:
        self.send_mail("s@outside.test", address(message.user), message.data)


class Imap(clients.Imap):
    def __init__(self, port: int, user: int) -> None:
        super().__init__(port, address(user), PASSWORD)


class Jmap(clients.Jmap):
    def __init__(self, port: int, user: int) -> None:
        super().__init__(port, address(user), PASSWORD)
        self.total = 0

    def search(self, key: str, term: str, position: int = 0) -> list[str]:
        """One page of the results. Sets `total` to the number of all."""
        page = self.call("Email/query", filter={key: term}, position=position, calculateTotal=True)
        self.total = page["total"]
        return list(page["ids"])
