// Fields, rows and dialogs that the screens for domains, accounts and settings share.
export { default as AccountField } from "./AccountField.svelte";
export { default as DomainFilter } from "./DomainFilter.svelte";
export { default as Excerpt } from "./Excerpt.svelte";
export { default as FileButton } from "./FileButton.svelte";
export { default as Lifetime } from "./Lifetime.svelte";
export { default as NewAddress } from "./NewAddress.svelte";
export { default as Property } from "./Property.svelte";
export { default as QuotaDialog } from "./QuotaDialog.svelte";
export { default as RoleFields } from "./RoleFields.svelte";
export { default as SecretForm } from "./SecretForm.svelte";
export * from "./download";
export * from "./input";
export * from "./quota";
export * from "./roles";
export * from "./warnings";
