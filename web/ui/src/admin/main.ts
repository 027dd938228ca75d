// Starts the console.
import { mount } from "svelte";
import "../ui/base.css";
import "../ui/tokens.css";
import "./console.css";
import { startPreferences } from "../ui/preferences.svelte";
import App from "./frame/App.svelte";

await startPreferences();
mount(App, { target: document.getElementById("app")! });
