package web

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// arrivalsMax is the number of arrivals that a page names.
const arrivalsMax = 3

// news is what an open page learns without reloading.
type news struct {
	Waiting int      // offers, shipments and warnings that wait for the shop
	Arrived int      // counts the arrivals since the start
	Latest  []string // the last arrivals, oldest first
}

// topic is a line of the inbox, or a shipment that stands for several.
type topic struct {
	waits      bool
	came, went string // what is said when it appears, and when it is gone
}

// newsFeed finds arrivals by comparing the inbox with its last state.
type newsFeed struct {
	mu      sync.Mutex
	version string           // guarded by mu, as are the fields below
	topics  map[string]topic // nil before the first read
	news    news
}

// version changes with the book, and with the minute because goods become late.
func (s *server) version() (string, error) {
	if s.desk != nil {
		return fmt.Sprint(s.desk.sections()), nil
	}
	version, err := s.shop.Storage.Version()
	return fmt.Sprint(version, s.drafts.topics(), s.shop.Now().Truncate(time.Minute).Unix()), err
}

func (s *server) readNews() (news, error) {
	f := &s.feed
	f.mu.Lock()
	defer f.mu.Unlock()
	version, err := s.version()
	if err != nil || version == f.version {
		return f.news, err
	}
	topics, err := s.topics()
	if err == nil {
		f.version = version
		f.update(topics)
	}
	return f.news, err
}

func (f *newsFeed) update(topics map[string]topic) {
	var arrivals []string
	f.news.Waiting = 0
	for _, key := range slices.Sorted(maps.Keys(topics)) {
		t := topics[key]
		if t.waits {
			f.news.Waiting++
		}
		if f.topics != nil && t.came != "" && t.came != f.topics[key].came {
			arrivals = append(arrivals, t.came)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(f.topics)) {
		if _, stays := topics[key]; !stays && f.topics[key].went != "" {
			arrivals = append(arrivals, f.topics[key].went)
		}
	}
	f.topics = topics
	f.news.Arrived += len(arrivals)
	all := slices.Concat(f.news.Latest, arrivals)
	f.news.Latest = all[max(0, len(all)-arrivalsMax):]
}

func (s *server) topics() (map[string]topic, error) {
	if s.desk != nil {
		return s.desk.topics(), nil
	}
	topics, err := readTopics(s.shop)
	if err == nil {
		maps.Copy(topics, s.drafts.topics())
	}
	return topics, err
}

func readTopics(shop *dealer.Service) (map[string]topic, error) {
	notices, err := shop.Inbox()
	if err != nil {
		return nil, err
	}
	var d day
	loose, err := d.groupShipments(shop, notices)
	answers, answersErr := shop.ShipmentNotices()
	rulings, rulingsErr := shop.RulingNotices()
	topics := map[string]topic{}
	for _, text := range slices.Concat(rulings, answers) {
		topics[text] = topic{came: text}
	}
	for _, sh := range d.Shipments {
		title := telling.Capital(sh.Title())
		switch open := len(sh.In(dealer.LineOpen)); {
		case sh.WaitsForAnswer():
			topics[sh.ID] = topic{waits: true, came: title + " waits for your answer."}
		case !sh.Incoming && open > 0:
			topics[fmt.Sprint(sh.ID, " ", open)] = topic{went: title + " has an answer, or was withdrawn."}
		}
	}
	for _, n := range loose {
		what := cmp.Or(n.Stock, telling.Capital(n.What()))
		switch n.Kind {
		case dealer.Waiting:
			topics[fmt.Sprint(n.ID, n.Offer)] = topic{waits: true, came: telling.Capital(n.What()) + " waits for your answer."}
		case dealer.Contested, dealer.ToCall, dealer.Remarked, dealer.Late:
			topics[n.ID.String()+n.NewsKey()] = topic{waits: n.Kind != dealer.Remarked, came: sentence(what + ": " + n.Text)}
		case dealer.Sent:
			t := topic{went: what + " no longer waits for an answer."}
			if slices.ContainsFunc(n.View.GetOpenOffers(), (*custodyv1.OpenOffer).GetDeclined) {
				t = topic{waits: true, came: sentence(what + ": " + n.Status)}
			}
			topics[n.ID.String()] = t
		}
	}
	return topics, cmp.Or(err, answersErr, rulingsErr)
}

// newsReport is the answer to the script's question.
type newsReport struct {
	news
	Version string // changes whenever a live page may have changed
	Unnamed int    // arrivals before Latest
	Copy    copyState
}

// sendNews reads the ledger with the login. It asks for no passphrase, and does not prolong the time of an open key.
func (v *visit) sendNews() error {
	v.sync(pagePatience)
	version, err := v.version()
	if err != nil {
		return err
	}
	r := newsReport{Copy: v.copy.state()}
	if r.news, err = v.readNews(); err != nil {
		return err
	}
	seen, _ := strconv.Atoi(v.r.FormValue("seen"))
	fresh := min(max(r.Arrived-seen, 0), r.Arrived)
	r.Latest = r.Latest[max(0, len(r.Latest)-fresh):]
	r.Unnamed = fresh - len(r.Latest)
	r.Version = fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, version, len(v.jobs.asking()), len(v.jobs.working()),
		r.Copy.Problem == "", v.chart.state().version(), v.backup.Read(), r.Copy.Warnings)))
	return look.Render(v.w, templates(v.shop.Locale()), "news", r)
}
