// Setting up an account: the page of a password link, and the name of the page for devices.
export const setup = {
  "passwordLink.title": "パスワードの設定",
  "passwordLink.hint": "8文字以上。複数の単語の組み合わせをおすすめします。",
  "passwordLink.submit": "パスワードを保存",
  "passwordLink.short": "パスワードが短すぎます。",
  "passwordLink.common": "よく使われているパスワードです。",
  "passwordLink.name": "パスワードがアドレスに似すぎています。",
  "passwordLink.sequence": "パスワードが繰り返しや単純な並びになっています。",
  "passwordLink.unusable": "パスワードが長すぎるか、使えない文字を含んでいます。",
  "passwordLink.unavailable": "現在リンクを確認できません。数分後にお試しください。",
  "passwordLink.invalidTitle": "このリンクは無効です",
  "passwordLink.invalid": "使用済み、期限切れ、または不完全です。管理者に再発行を依頼してください。",
  "passwordLink.doneTitle": "パスワードを保存しました",
  "passwordLink.done":
    "{name}でログインできます。古いパスワードを使っていたメールソフトには、新しいものを設定してください。",
  "passwordLink.toLogin": "ログイン画面へ",
  "programs.title": "端末を接続",
};
