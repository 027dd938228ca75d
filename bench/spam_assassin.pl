# What `spamassassin -L` and `sa-learn -L` do, without loading the rules for each message. For spam_filters.py.
# Reads "judge|spam|ham BYTES" and a message, and answers with a line.
use strict;
use warnings;
use Mail::SpamAssassin;

my ($directory, $settings) = @ARGV;
my $filter = Mail::SpamAssassin->new({
    local_tests_only     => 1,
    home_dir_for_helpers => $directory,
    dont_copy_prefs      => 1,
    userstate_dir        => $directory,
    userprefs_filename   => "$directory/user_prefs",
    post_config_text     => $settings,
});
$filter->init(1);
$| = 1;
while (my $request = <STDIN>) {
    my ($action, $bytes) = split ' ', $request;
    read(STDIN, my $text, $bytes) == $bytes or die "the message is incomplete";
    my $message = $filter->parse($text);
    if ($action eq 'judge') {
        my $status = $filter->check($message);
        printf "%d %.3f %s\n", $status->is_spam ? 1 : 0, $status->get_score, $status->get_names_of_tests_hit;
        $status->finish;
    } else {
        my $status = $filter->learn($message, undef, $action eq 'spam' ? 1 : 0, 0);
        defined $status->did_learn or die "learning is unavailable";
        $status->finish;
        print "learned\n";
    }
    $message->finish;
}
