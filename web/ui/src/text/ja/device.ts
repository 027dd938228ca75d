// Texts of notifications and offline reading.
export const device = {
  "device.title": "この端末",
  "device.offline": "オフライン用にメールを保存",
  "device.offlineHint": "受信トレイの最新{count}件のスレッドです。ログアウトすると消去されます。",
  "device.isOffline": "オフラインです。保存済みのメールのみ読めます。",
  "device.notStored": "このスレッドはオフラインでは読めません。",
  "device.needsConnection": "接続が必要です。",
  "push.label": "ページを閉じていても通知",
  "push.hint":
    "ブラウザのプッシュサービスを使います。メールを読まれることはありません。ログアウトすると終了します。",
  "push.waiting": "テスト通知を待っています…",
  "push.enabled": "通知はオンです",
  "push.denied": "ブラウザが通知をブロックしています。サイトの設定で許可してください。",
  "push.unsupported": "このブラウザでは受信できません。iPhoneでは先にページをホーム画面に追加してください。",
  "push.failed":
    "テスト通知が届きませんでした。ブラウザかサーバーがプッシュサービスに接続できない可能性があります。",
};
