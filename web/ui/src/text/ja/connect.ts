// Texts of the settings page that connects a device.
export const connect = {
  "programs.programs": "メールソフト",
  "programs.hint":
    "多くのソフトはアドレスとパスワードだけで設定できます。必要な場合は次の情報を入力してください。",
  "programs.server": "サーバー",
  "programs.user": "ユーザー名",
  "programs.appPassword": "アプリパスワード",
  "programs.anyPassword": "アプリパスワードまたは通常のパスワード",
  "programs.imap": "受信（IMAP）",
  "programs.smtp": "送信（SMTP）",
  "programs.pop3": "POP3",
  "programs.port": "ポート{port}（{tls}）",
  "programs.otherPort": "またはポート{port}（{tls}）",
  "programs.apple": "iPhone、iPad、Mac",
  "programs.appleHint": "Safariでプロファイルをダウンロードし、端末の設定からインストールしてください。",
  "programs.profile": "プロファイル",
  "programs.download": "プロファイルをダウンロード",
  "programs.passwordHint":
    "端末ごとに作成して入力してください。メール、連絡先、カレンダーに使え、個別に無効にできます。",
  "programs.pointer": "サーバー、ポート、Apple 製端末用のプロファイルは専用のページにあります。",
  "programs.everything": "メール、連絡先、カレンダー",
  "programs.mail": "メール",
  "programs.dav": "カレンダーと連絡先",
  "programs.davHint":
    "Android では DAVx5 にこの情報を入力します。Thunderbird ではネットワーク上のカレンダーと CardDAV アドレス帳を追加します。",
};
