//! What leaves an account as files, and comes back, in `exports.py`.

use super::world::World;

#[test]
#[ignore = "needs python3"]
fn exports_keep_folders_attachments_and_contacts_apart() {
    let world = World::start(&[]);
    let binary = std::path::absolute(tests::node::binary()).unwrap();
    let places = [binary, world.home().with_file_name("data"), world.home()];
    let said = world.python("exports.py").args(places).run().ok();
    assert!(said.ends_with("done\n"), "{said}");
}
