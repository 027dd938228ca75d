//! Builds the OpenAPI 3.1 description from the declared routes.

use super::route::{Body, Described, Route};
use super::{PREFIX, problem};
use crate::auth::login::SESSION_COOKIE;
use crate::limits::IDEMPOTENCY_KEY_BYTES_MAX;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use utoipa::openapi::{RefOr, Schema};

type Named = Vec<(String, RefOr<Schema>)>;

/// Schemas by the names of their types.
#[derive(Default)]
pub struct Schemas(BTreeMap<String, Value>);

impl Schemas {
    /// Adds a schema with those that it refers to, and returns a reference to it.
    pub fn add(&mut self, name: &str, schema: RefOr<Schema>, referenced: fn(&mut Named)) -> Value {
        let mut all = vec![(name.to_owned(), schema)];
        referenced(&mut all);
        all.into_iter().for_each(|(name, schema)| self.insert(name, json!(schema)));
        reference("schemas", name)
    }

    fn insert(&mut self, name: String, schema: Value) {
        debug_assert!(self.0.get(&name).is_none_or(|known| *known == schema), "two types are named {name}");
        self.0.insert(name, schema);
    }

    fn resolve(&self, reference: &Value) -> Option<&Value> {
        self.0.get(name_in(reference)?)
    }
}

pub fn document(routes: &[Route]) -> Value {
    let (mut paths, mut inputs, mut schemas) = (json!({}), Schemas::default(), Schemas::default());
    for route in routes {
        paths[route.path][route.method.as_str().to_lowercase()] = operation(route, &mut inputs, &mut schemas);
    }
    let problem = content(problem::MEDIA_TYPE, json!(problem::Details::describe(&mut schemas)));
    schemas.0.iter_mut().filter(|(name, _)| !inputs.0.contains_key(*name)).for_each(|(_, schema)| require(schema));
    inputs.0.into_iter().for_each(|(name, schema)| schemas.insert(name, schema));
    schemas.0.values_mut().chain([&mut paths]).for_each(correct);
    json!({
        "openapi": "3.1.0",
        "info": { "title": "mailnode administration", "version": "1" },
        "servers": [{ "url": PREFIX }],
        "security": [{ "token": [] }, { "session": [] }],
        "paths": paths,
        "components": {
            "schemas": schemas.0,
            "securitySchemes": {
                "token": { "type": "http", "scheme": "bearer", "description": "From `mailnode api-token create`." },
                "session": { "type": "apiKey", "in": "cookie", "name": SESSION_COOKIE },
            },
            "parameters": { "IdempotencyKey": {
                "name": "Idempotency-Key",
                "in": "header",
                "description": "A change that the caller has made under this key is not made again.",
                "schema": { "type": "string", "pattern": "^[!-~]+$", "maxLength": IDEMPOTENCY_KEY_BYTES_MAX },
            } },
            "responses": {
                "Problem": { "description": "An error. 429 and 503 have `Retry-After`.", "content": problem },
                "Done": {
                    "description": "Done, by this request or by an earlier one with its idempotency key.",
                    "headers": { "Idempotent-Replayed": { "schema": { "type": "boolean" } } },
                },
            },
        },
    })
}

fn operation(route: &Route, inputs: &mut Schemas, outputs: &mut Schemas) -> Value {
    let mut operation = json!({
        "operationId": route.id,
        "summary": route.summary,
        "tags": [route.path.split('/').nth(1)],
        "responses": { "default": reference("responses", "Problem") },
    });
    let names = route.path.split('/').filter_map(|segment| segment.strip_prefix('{')?.strip_suffix('}'));
    let in_path = |name| json!({ "name": name, "in": "path", "required": true, "schema": { "type": "string" } });
    let mut parameters: Vec<Value> = names.map(in_path).collect();
    if route.body != Body::Json {
        parameters.extend(query(route, inputs).unwrap_or_default());
    } else if let Some(input) = (route.input)(inputs) {
        let required = inputs.resolve(&input).is_some_and(|schema| schema.get("required").is_some());
        operation["requestBody"] = json!({ "required": required, "content": content("application/json", input) });
    }
    if route.body == Body::File {
        let file = content("application/octet-stream", json!({ "type": "string", "format": "binary" }));
        operation["requestBody"] = json!({ "required": true, "content": file });
    }
    let output = (route.output)(outputs);
    let takes_key = !route.is_public && !route.method.is_safe();
    parameters.extend(takes_key.then(|| reference("parameters", "IdempotencyKey")));
    if takes_key || output.is_none() {
        operation["responses"]["204"] = reference("responses", "Done");
    }
    if let Some(output) = output {
        operation["responses"]["200"] = json!({ "description": "OK", "content": content("application/json", output) });
    }
    if route.is_public {
        operation["security"] = json!([]);
    }
    operation["parameters"] = parameters.into();
    operation
}

/// One parameter for each field of the input.
fn query(route: &Route, inputs: &mut Schemas) -> Option<Vec<Value>> {
    let mut own = Schemas::default();
    let input = (route.input)(&mut own)?;
    let object = own.0.remove(name_in(&input)?)?;
    own.0.into_iter().for_each(|(name, schema)| inputs.insert(name, schema));
    let parameter = |(name, schema): (&String, &Value)| {
        let required = object["required"].as_array().is_some_and(|names| names.contains(&json!(name)));
        let schema = without_null(schema).unwrap_or_else(|| schema.clone());
        json!({ "name": name, "in": "query", "required": required, "schema": schema })
    };
    Some(object["properties"].as_object()?.iter().map(parameter).collect())
}

/// The schema of `T`, if this is that of an `Option<T>`.
fn without_null(schema: &Value) -> Option<Value> {
    if let Some(choices) = schema["oneOf"].as_array() {
        return choices.iter().find(|choice| choice["type"] != "null").cloned();
    }
    let mut plain = schema.clone();
    plain["type"] = schema["type"].as_array()?.first()?.clone();
    Some(plain)
}

/// utoipa takes a field with `#[serde(default)]` for optional, but a reply always has it.
fn require(schema: &mut Value) {
    schema.get_mut("allOf").and_then(Value::as_array_mut).into_iter().flatten().for_each(require);
    let Some(properties) = schema["properties"].as_object() else { return };
    let present = properties.iter().filter(|(_, field)| without_null(field).is_none());
    schema["required"] = present.map(|(name, _)| name.clone()).collect();
}

/// Descriptions are doc comments, which speak of Rust, and utoipa gives unsigned integers the formats of signed ones.
fn correct(value: &mut Value) {
    if let Some(signed @ ("int32" | "int64")) = value["format"].as_str().filter(|_| value["minimum"] == 0) {
        value["format"] = format!("u{signed}").into();
    }
    match value {
        Value::String(text) => {
            *text = text.replace("`None`", "null").replace("[`", "`").replace("`]", "`").replace('\n', " ")
        }
        Value::Array(items) => items.iter_mut().for_each(correct),
        Value::Object(fields) => fields.values_mut().for_each(correct),
        _ => {}
    }
}

fn content(media_type: &str, schema: Value) -> Value {
    json!({ media_type: { "schema": schema } })
}

fn reference(section: &str, name: &str) -> Value {
    json!({ "$ref": format!("#/components/{section}/{name}") })
}

fn name_in(reference: &Value) -> Option<&str> {
    reference["$ref"].as_str()?.rsplit('/').next()
}
