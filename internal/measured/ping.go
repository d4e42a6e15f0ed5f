package measured

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The patterns use the numbers and the punctuation of a line, because ping translates its words.
var (
	pingTime      = newPattern(`([=<]) ?(\d+(?:[.,]\d+)?) ?(ms|мс|m\b)`) // Spanish Windows prints "<1m"
	pingSequence  = newPattern(`(?:seq|icmp_req)[= ](\d{1,9})`)
	pingReplySign = newPattern(`(?i)\b(ttl|hlim)=\d`)
	pingAddress   = newPattern(`\d+\.\d+\.\d+\.\d+|[[:xdigit:]]*:[[:xdigit:]]*:[[:xdigit:]:.]*`)
	otherUnit     = newPattern(`((?:ttl=\d+ .+[=<]|/[\d.,]+/) ?[\d.,]+) ?([\pL\pM]+)\.?($|,| \()|([=<]\d+) ?([\pL\pM]+)\.?( TTL=)`)
	anyTime       = newPattern(`\d ?(ms|мс)`)

	unixStart   = newPattern(`^PING6?\(.*--> (\S+)|^PING ([^\s(]+?):?[\s(].*\d`)
	unixHeading = newPattern(`^(?:\^C)?--- (\S+) .*---$`)
	unixCounts  = newPattern(`^(\d{1,12}) [^\d,=]+, (\d{1,12}) [^\d=]+,.*%`)
	unixPeriod  = newPattern(`%.* (\d{1,12}) ?\pL+$`)
	unixTimes   = newPattern(`/.*= ([\d.,]+)/([\d.,]+)/([\d.,]+)(?:/([\d.,]+|nan))? (?:ms|мс)`)

	windowsName   = newPattern(`(\S+) \[[[:xdigit:].:%]+\]`)
	windowsCounts = newPattern(`= ?(\d{1,12})[^\d=]+= ?(\d{1,12})[^\d=]+= ?(\d{1,12})`)
)

// An address and a time are no evidence of ping, because any log has them.
const (
	unixReply    = `icmp_(seq|req)=\d|\bseq=\d+ (ttl|hlim)=\d|^\s*(\d+ \pL.*=\d+ )?(?i:ttl)=\d+ \pL+=`
	windowsReply = `[=<] ?\d+ ?[\pL\pM]+\.? TTL=\d`
	unixSign     = `^PING \S+ ?\(|^\s*\d+ packets transmitted, |^\s*(rtt|round-trip) .*/.*= [\d.,]+/`
	windowsSign  = `^\s*Minimum = \d+ ?ms, |^\s*\pL+ ?[:：]([^\d=\n]+= \d+){3}[,\s]*[(（][^\d\n]{0,12}\d`
)

// windowsReply6 returns the pattern of a reply over IPv6. It has no TTL, so only the word before the time tells it from a log.
func windowsReply6(word string) string {
	return `^\s*(\pL+ ){0,2}[[:xdigit:]]*:[[:xdigit:]]*:[[:xdigit:]:.%]+[\pL ]{0,12}: (` + word + `) ?[=<]\d+ ?(ms?|мс) *$`
}

var (
	pingReply = newPattern(strings.Join([]string{unixReply, windowsReply, windowsReply6(`\pL+`)}, "|"))
	pingSign  = newPattern("(?m)" + strings.Join([]string{unixReply, windowsReply, unixSign, windowsSign,
		windowsReply6("time|Zeit|temps|tiempo|tempo|durata|время|时间|時間|시간")}, "|"))
)

// addressIn returns the first IP address in a line, or "".
func addressIn(line string) string {
	for _, s := range pingAddress.FindAllString(line, 4) {
		for _, candidate := range []string{s, strings.TrimSuffix(s, ":")} {
			if a, err := netip.ParseAddr(candidate); err == nil {
				return a.String()
			}
		}
	}
	return ""
}

// A pingRun is the output of one start of ping.
type pingRun struct {
	host, address string
	unix          bool // the run is known not to be from Windows
	started       bool // the file has the first line of the run
	ended         bool // the summary has begun

	times    []time.Duration
	belowOne int64        // replies with "time<1ms"
	untimed  int64        // replies without a time
	failures tally        // lines of Windows that report a probe without a reply
	answered map[int]bool // by sequence number
	latest   int          // highest sequence number

	counted        bool // the summary has sent and received
	sent, received int64
	period         time.Duration   // 0 if the summary lacks it
	summary        []time.Duration // minimum, mean, maximum, and perhaps the standard deviation
}

func (r *pingRun) replies() int64 { return int64(len(r.times)) + r.belowOne + r.untimed }

// A pingParser divides the lines of a file into runs. The lines of concurrent runs can alternate.
type pingParser struct {
	*file
	program             string // ping or mtr
	runs                []*pingRun
	last                *pingRun
	byName              map[string]*pingRun // latest run of each host and address
	duplicates, skipped tally

	sender, senderAddress string // start of the latest line, and the address in it
}

func newPingParser(f *file, program string) *pingParser {
	return &pingParser{file: f, program: program, byName: map[string]*pingRun{}}
}

func readPing(f *file, names []string, _ Purpose) (reading, error) {
	p := newPingParser(f, "ping")
	for number, line := range f.lines {
		if err := p.parseLine(number, p.translateUnit(line)); err != nil {
			return reading{}, err
		}
	}
	return p.reading(names)
}

// translateUnit replaces a translation of "ms" in a line.
func (p *pingParser) translateUnit(line string) string {
	if strings.HasSuffix(line, " ms") || pingTime.MatchString(line) {
		return line
	}
	m := otherUnit.FindStringSubmatch(line)
	if m == nil {
		return line
	}
	switch word := m[2] + m[5]; unitNames[strings.ToLower(word)] {
	case time.Millisecond:
	case 0:
		p.warn("has the unknown unit %.20q, which counts as ms; run ping with LC_ALL=C", word)
	default:
		return line
	}
	return otherUnit.ReplaceAllString(line, "$1$4 ms$3$6")
}

func (p *pingParser) start(host, address string) *pingRun {
	p.last = &pingRun{host: cmp.Or(host, address), address: address, answered: map[int]bool{}}
	p.runs = append(p.runs, p.last)
	for _, name := range []string{host, address} {
		if name != "" {
			p.byName[name] = p.last
		}
	}
	return p.last
}

// current returns the last run, or starts another if complete says that the last run has no room for a line.
func (p *pingParser) current(complete func(*pingRun) bool) *pingRun {
	switch {
	case p.last == nil:
		return p.start("", "")
	case complete(p.last):
		return p.start(p.last.host, p.last.address)
	}
	return p.last
}

// runOf returns the unfinished run of a host or an address. It starts a run if there is none.
func (p *pingParser) runOf(name, address string) *pingRun {
	r := p.byName[name]
	switch {
	case name == "":
		return p.current(func(r *pingRun) bool { return r.ended })
	case r == nil && p.last != nil && !p.last.ended && (p.last.host == "" || address == "" || p.last.started && p.last.replies() == 0):
		r = p.last // no earlier line of the run has this name
		r.address, p.byName[name] = cmp.Or(r.address, address), r
		if r.host == "" || address == "" {
			r.host = name
		}
	case r == nil:
		r = p.start(name, address)
	case r.ended:
		r = p.start(r.host, r.address)
	}
	p.last = r
	return r
}

// splitReply separates the start of a Unix reply, which repeats in each line, from the fields that change. With a long host name,
// matching the patterns against the start would take most of the time.
func splitReply(line string) (sender, fields string) {
	i := max(0, strings.Index(line, "icmp_seq="))
	return line[:i], line[i:]
}

func (p *pingParser) parseLine(number int, line string) error {
	if line == "" || line[0] == '#' {
		return nil
	}
	sender, fields := splitReply(line)
	if sender != p.sender {
		p.sender, p.senderAddress = sender, addressIn(sender)
	}
	times, address := pingTime.FindAllStringSubmatch(fields, 4), p.senderAddress
	if address == "" {
		address = addressIn(line)
	}
	if len(times) == 1 && (address != "" || pingReplySign.MatchString(line) || pingSequence.MatchString(line)) {
		if sender == "" && !p.stored && !pingReply.MatchString(line) {
			return p.errorf(number, "%.60q has a time, but is not a reply of ping; remove the line", line)
		}
		return p.addReply(number, line, address, times[0])
	}
	if len(times) == 3 && address == "" { // Windows prints minimum, maximum and mean
		return p.addSummary(number, times[0][2], times[2][2], times[1][2])
	}
	if m := unixTimes.FindStringSubmatch(line); m != nil {
		return p.addSummary(number, filter(m[1:], func(s string) bool { return s != "" && s != "nan" })...)
	}
	if m := unixStart.FindStringSubmatch(line); m != nil {
		host := m[1] + m[2]
		r := p.start(host, cmp.Or(addressIn(host), address))
		r.started, r.unix = true, true
		return nil
	}
	if m := unixHeading.FindStringSubmatch(line); m != nil {
		p.runOf(m[1], "").ended = true
		return nil
	}
	counts := unixCounts.FindStringSubmatch(line)
	if counts == nil && address == "" && times == nil {
		counts = windowsCounts.FindStringSubmatch(line)
	}
	if counts != nil {
		r := p.current(func(r *pingRun) bool { return r.counted })
		r.sent, _ = strconv.ParseInt(counts[1], 10, 64)
		r.received, _ = strconv.ParseInt(counts[2], 10, 64)
		r.counted, r.ended = true, true
		if m := unixPeriod.FindStringSubmatch(line); m != nil {
			r.period, _ = time.ParseDuration(m[1] + "ms")
		}
		return nil
	}
	p.parseOtherLine(number, line, address)
	return nil
}

// parseOtherLine handles a line that has neither a time of a reply nor numbers of the summary.
func (p *pingParser) parseOtherLine(number int, line, address string) {
	rest := strings.Replace(line, address, "", 1)
	hasDigits, open := strings.ContainsAny(rest, "0123456789"), p.last != nil && !p.last.ended
	switch {
	case pingReplySign.MatchString(line): // the line is cut off, or the packet was too small for a time
		r := p.runOf(address, address)
		r.untimed++
		r.mark(line, true)
		p.skipped.add(number, line)
	case anyTime.MatchString(line):
		p.skipped.add(number, line)
	case pingSequence.MatchString(line): // a timeout, or an error from a router
		p.current(func(r *pingRun) bool { return r.ended }).mark(line, false)
	case address != "" && hasDigits && strings.HasSuffix(line, ":"): // first line of Windows
		name := ""
		if m := windowsName.FindStringSubmatch(line); m != nil {
			name = m[1]
		}
		p.start(name, address).started = true
	case address != "" && strings.HasSuffix(line, ":"): // first line of the summary of Windows
		p.runOf(address, address).ended = true
	case open && !p.last.unix && !hasDigits && !strings.ContainsAny(line, ">$^") && !strings.HasSuffix(line, "-C") && wordPattern.MatchString(rest):
		p.last.failures.add(number, line)
	case open && hasDigits && !strings.ContainsAny(line, ">$#%") && address == "":
		p.skipped.add(number, line)
	}
}

// sequenceIn returns the sequence number in a line. The result continues past 65535, where ping restarts at 0.
func (r *pingRun) sequenceIn(line string) (int, bool) {
	_, fields := splitReply(line)
	m := pingSequence.FindStringSubmatch(fields)
	if m == nil {
		return 0, false
	}
	n, _ := strconv.Atoi(m[1])
	return n + max(0, r.latest-n+1<<12)>>16<<16, true
}

// mark records whether the probe in a line was answered. A late reply can follow a timeout.
func (r *pingRun) mark(line string, answered bool) {
	if n, ok := r.sequenceIn(line); ok {
		r.unix, r.latest, r.answered[n] = true, max(r.latest, n), r.answered[n] || answered
	}
}

func (p *pingParser) addReply(number int, line, address string, match []string) error {
	if strings.Contains(line, "DUP") {
		p.duplicates.add(number, line)
		return nil
	}
	t, err := p.timeAt(number, match[2], time.Millisecond)
	if err != nil {
		return err
	}
	r := p.runOf(address, address)
	if n, ok := r.sequenceIn(line); ok && r.answered[n] {
		r = p.start(r.host, r.address)
	}
	r.mark(line, true)
	if match[1] == "<" && t == time.Millisecond {
		r.belowOne++
	} else {
		r.times = append(r.times, t)
	}
	return nil
}

func (p *pingParser) addSummary(number int, values ...string) error {
	r := p.current(func(r *pingRun) bool { return r.summary != nil })
	r.ended = true
	for _, s := range values {
		t, err := p.timeAt(number, s, time.Millisecond)
		if err != nil {
			return err
		}
		r.summary = append(r.summary, t)
	}
	if !slices.IsSorted(r.summary[:3]) {
		return p.errorf(number, "the mean is not between the minimum and the maximum; copy the summary again")
	}
	return nil
}
