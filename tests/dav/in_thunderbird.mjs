// The steps of `with_thunderbird.py` that run inside Thunderbird. Each acts on the calendar and on the address book.
/* global ChromeUtils, Ci */
const load = (name) => ChromeUtils.importESModule(`resource:///modules/${name}.sys.mjs`);
const { AddrBookCard } = load("AddrBookCard");
const { cal } = load("calendar/calUtils");
const { CalDavProvider } = load("CalDavProvider");
const { CalEvent } = load("CalEvent");
const { CardDAVUtils } = load("CardDAVUtils");
const { DNS } = load("DNS");
const { setTimeout } = ChromeUtils.importESModule("resource://gre/modules/Timer.sys.mjs");

let calendar, book;
/** The address book's requests that nobody awaits. A sync beside one of them would undo or repeat its change. */
const requests = [];

function track(method) {
  const original = book[method].bind(book);
  book[method] = (...values) => {
    const request = original(...values);
    requests.push(request);
    return request;
  };
}

const events = () => calendar.getItemsAsArray(Ci.calICalendar.ITEM_FILTER_TYPE_EVENT, 0, null, null);
const eventNamed = async (title) => (await events()).find((event) => event.title === title);
const cardNamed = (name) => book.childCards.find((card) => card.displayName === name);

/** Returns the URLs that it has found. */
export async function connect(url, user, password) {
  // These go to the system's resolver, whatever the preferences say.
  DNS.mx = DNS.srv = DNS.txt = async () => [];
  const [detected] = await CalDavProvider.detectCalendars(user, password, url, true);
  detected.setProperty("cache.enabled", true);
  cal.manager.registerCalendar(detected);
  calendar = cal.manager.getCalendarById(detected.id);
  const [found] = await CardDAVUtils.detectAddressBooks(user, password, url);
  book = found.create();
  ["fetchAllFromServer", "_sendCardToServer", "_deleteCards"].forEach(track);
  while (requests.length === 0) await new Promise((done) => setTimeout(done, 50));
  return [calendar.uri.spec, found.url.href];
}

/** Syncs the address book, and begins to sync the calendar. */
export async function titles() {
  calendar.refresh();
  await Promise.all(requests);
  await book.syncWithServer();
  return [(await events()).map((event) => event.title).sort(), book.childCards.map((card) => card.displayName).sort()];
}

export async function add(event, name) {
  await calendar.addItem(new CalEvent(event));
  const card = new AddrBookCard();
  card.displayName = name;
  book.addCard(card);
}

export async function rename(before, after) {
  const event = await eventNamed(before);
  const changed = event.clone();
  changed.title = after;
  await calendar.modifyItem(changed, event);
  const card = cardNamed(before);
  card.displayName = after;
  book.modifyCard(card);
}

export async function remove(title) {
  await calendar.deleteItem(await eventNamed(title));
  book.deleteCards([cardNamed(title)]);
}
