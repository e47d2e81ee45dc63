package ledger

// The words that describe a stone. Each list is frozen with its rules version: a new word needs a new one.
const (
	shapesV1  = " round oval cushion princess emerald asscher radiant pear marquise heart trillion baguette square rectangular triangle hexagon octagon briolette rose old-mine old-european cabochon bead button drop baroque near-round rough freeform other "
	speciesV1 = " corundum ruby sapphire padparadscha beryl emerald aquamarine morganite heliodor chrysoberyl alexandrite spinel garnet tsavorite demantoid rhodolite spessartine tourmaline rubellite indicolite paraiba topaz quartz amethyst citrine ametrine chalcedony agate onyx jasper opal zircon peridot zoisite tanzanite spodumene kunzite feldspar moonstone labradorite jadeite nephrite turquoise lapis-lazuli malachite rhodochrosite apatite diopside titanite iolite kyanite andalusite benitoite fluorite amber coral jet saltwater freshwater akoya south-sea tahitian abalone conch melo other "
	coloursV1 = " D E F G H I J K L M N O P Q R S T U V W X Y Z faint light fancy intense vivid deep dark medium near-colourless colourless white black grey brown pink red purple violet blue green yellow orange cream silver gold greenish bluish pinkish purplish yellowish brownish reddish orangey greyish "
	clarityV1 = " FL IF VVS1 VVS2 VS1 VS2 SI1 SI2 SI3 I1 I2 I3 eye-clean slightly moderately heavily included opaque translucent "
	cutsV1    = " Ideal Premium Excellent Very Good Fair Poor "
)
