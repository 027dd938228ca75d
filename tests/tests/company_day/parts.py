"""What Python finds in a message: the reference for reading, searching and forwarding."""

import hashlib
import re

UNSEEN = r"(?is)<!--.*?(-->|$)|<(head|style|script|title|select|textarea|noscript)\b.*?(</\2|$)"


def leaves(message):
    """Its leaf parts; an attached message is one."""
    if message.get_content_maintype() != "multipart" or not message.is_multipart():
        return [message]
    return [leaf for part in message.get_payload() for leaf in leaves(part)]


def digest(content):
    return hashlib.sha256(content).hexdigest()


def files(message):
    """Digests of the leaves that are no text and that every parser decodes alike."""
    found = set()
    for leaf in leaves(message):
        is_base64 = str(leaf.get("Content-Transfer-Encoding", "")).strip().lower() == "base64"
        if is_base64 and leaf.get_content_maintype() in ("application", "image", "audio", "video"):
            content = leaf.get_payload(decode=True)
            if content and not leaf.defects:
                found.add(digest(content))
    return found


def word(message):
    """A word of the text that a reader sees, or `None` when there is no plain one."""
    texts = [leaf for leaf in leaves(message) if leaf.get_content_disposition() != "attachment" and not leaf.get_filename()]
    html = [leaf for leaf in texts if leaf.get_content_type() == "text/html"]
    for leaf in (html or [leaf for leaf in texts if leaf.get_content_type() == "text/plain"])[:1]:
        text = leaf.get_payload(decode=True).decode("latin-1")
        if leaf.defects:
            # Such as the footer of a list behind base64, which parsers decode differently.
            return None
        if html:
            text = re.sub(UNSEEN, "<>", text)
            text = re.sub(r"(?s)<[^>]*>?", "<>", text)
        # White space on both sides: a tag or a sign may be in the middle of a word.
        words = re.findall(r"(?<=[ \n])[A-Za-z]{5,20}(?=[ \r])", "\n" + text[:20_000], re.ASCII)
        return max(words, key=len, default=None)
    return None
