// Muted conversations, and reminders of unanswered messages.

export const habits = {
  "mute.mute": "ミュート",
  "mute.unmute": "ミュートを解除",
  "mute.muted": "ミュート中",
  "mute.done": "ミュートしました。今後のメールはアーカイブされます。",
  "mute.undone": "ミュートを解除しました。",
  "mute.notice": "このスレッドはミュート中です。今後のメールはアーカイブされます。",
  "remind.title": "返信がなければリマインド",
  "remind.set": "リマインダーを設定",
  "remind.afterDays": "{count}日間返信がなければリマインド",
  "remind.pending": "リマインダー設定済み",
  "remind.notice": "{date}までに返信がなければ受信トレイに表示されます。",
  "remind.cancel": "リマインダーを取り消す",
  "remind.came": "リマインダー：期限までに返信がありませんでした",
  "remind.dismiss": "閉じる",
  "remind.failed": "リマインダーを設定できませんでした。メールはそのまま送信されます。",
};
