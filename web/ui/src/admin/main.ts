// Starts the console.
import { mount } from "svelte";
import "../ui/base.css";
import "../ui/tokens.css";
import "./console.css";
import { startPreferences } from "../ui/preferences.svelte";
import App from "./frame/App.svelte";
import { CONSOLE_LANGUAGES } from "./kit/text";

await startPreferences(CONSOLE_LANGUAGES);
mount(App, { target: document.getElementById("app")! });
